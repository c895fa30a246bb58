// What links do without faults, and the one test of a pin against such bounds.

import { getOrCreate } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import {
  createLatencySampler,
  getLatencyRange,
  type Latency,
} from '../../simulator/network/latency.ts'
import { defaultLink } from '../../simulator/network/link.ts'
import { Network } from '../../simulator/network/network.ts'
import { getNodeLocations } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { highDraw } from '../guided/allowed-deliveries.ts'

export type Route = Pick<Pin, 'from' | 'to'>

export interface LinkTraits {
  readonly latencyMin: Micros
  readonly latencyMax: Micros
  readonly isLossy: boolean
  readonly duplicates: boolean
  readonly corrupts: boolean
  readonly isFifo: boolean
}

/**
 * Where an unbounded latency ends. A search chooses only `likely` delays, up to a high percentile. A
 * saved failure may have any that is `possible`, because a seed may have drawn it.
 */
type LatencyBound = 'likely' | 'possible'

/** The draw for which a latency sampler returns its maximum. */
const highestDraw = 0xffff_ffff

export function getLatencyMax(latency: Latency, bound: LatencyBound): Micros {
  const [, max] = getLatencyRange(latency)
  if (max < Infinity) return max
  if (bound === 'likely') return createLatencySampler(latency)(highDraw)
  return latency.type === 'bimodal'
    ? Math.max(getLatencyMax(latency.usual, bound), getLatencyMax(latency.tail, bound))
    : createLatencySampler(latency)(highestDraw)
}

export class LinkTable {
  private readonly scenario: Scenario
  private readonly bound: LatencyBound
  private readonly nodes: readonly string[]
  private readonly network: Network
  private readonly traits = new Map<number, LinkTraits>()

  constructor(scenario: Scenario, bound: LatencyBound) {
    this.scenario = scenario
    this.bound = bound
    this.nodes = Object.keys(scenario.nodes)
    const locations = Object.values(getNodeLocations(scenario))
    this.network = new Network(this.nodes, scenario.network, 'limits', locations)
  }

  get(route: Route): LinkTraits {
    const { scenario, network, nodes, bound } = this
    const from = nodes.indexOf(route.from)
    const to = nodes.indexOf(route.to)
    return getOrCreate(this.traits, from * nodes.length + to, () => {
      const own = scenario.network.links?.[`${route.from}>${route.to}`]
      const has = (fault: 'loss' | 'duplication' | 'corruption') =>
        network.crossesMachines(from, to) && (own?.[fault] ?? scenario.network[fault] ?? 0) > 0
      const latency =
        network.getOwnLatency(from, to) ?? scenario.network.latency ?? defaultLink.latency
      const { isFifo, bandwidth } = network.getBehaviour(from, to)
      const mayQueue = bound === 'possible' && bandwidth !== null
      return {
        latencyMin: getLatencyRange(latency)[0],
        latencyMax: mayQueue ? Infinity : getLatencyMax(latency, bound),
        isLossy: has('loss'),
        duplicates: has('duplication'),
        corrupts: has('corruption'),
        isFifo,
      }
    })
  }
}

/** The worst that may happen to one message. */
export interface DeliveryBounds {
  readonly canLose: boolean
  readonly delayMax: Micros
  /** The longest delay of a further copy; −1 if there may be none. */
  readonly copyDelayMax: Micros
}

/** Returns what these delays, one for each copy of a message, do beyond the bounds. */
export function findExcess(
  { canLose, delayMax, copyDelayMax }: DeliveryBounds,
  arrivals: readonly Micros[],
): 'lose' | 'duplicate' | 'delay' | undefined {
  if (arrivals.length === 0) return canLose ? undefined : 'lose'
  if (arrivals.length > 1 && copyDelayMax < 0) return 'duplicate'
  const isLate = arrivals.some((delay, copy) => delay > (copy === 0 ? delayMax : copyDelayMax))
  return isLate ? 'delay' : undefined
}
