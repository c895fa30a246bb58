// What links do by their options and under the `degrade` faults that a scenario prescribes, and the
// one test of a pin against such bounds. The searches learn of `LinkOptions` only in this folder.

import { getOrCreate } from '../../simulator/data/collections.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import {
  createLatencySampler,
  getLatencyRange,
  type Latency,
} from '../../simulator/network/latency.ts'
import { defaultLink } from '../../simulator/network/link.ts'
import { LinkBehaviour, type LinkOptions } from '../../simulator/network/link-behaviour.ts'
import { Network } from '../../simulator/network/network.ts'
import { getNodeLocations, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type {
  Pin,
  PinnedNetwork,
  SentMessage,
} from '../../simulator/simulation/transport/pinned-network.ts'
import { getGuarantee, listLinkRules } from './link-rules.ts'

export type LinkChange = Partial<LinkOptions>

export type Route = Pick<Pin, 'from' | 'to'>

export interface LinkTraits {
  readonly latencyMin: Micros
  readonly latencyMax: Micros
  readonly isLossy: boolean
  /** Whether it loses every message. */
  readonly isDead: boolean
  readonly duplicates: boolean
  readonly corrupts: boolean
  readonly isFifo: boolean
}

/**
 * Where an unbounded latency ends. A search chooses only `likely` delays, up to a high percentile. A
 * saved failure may have any that is `possible`, because a seed may have drawn it.
 */
type LatencyBound = 'likely' | 'possible'

/** The draw for which a latency sampler returns its 99.6th percentile. */
export const highDraw = 0xff00_0000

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

/** What a change lets a link do to a message. */
export interface ChangeTraits {
  readonly isLossy: boolean
  readonly duplicates: boolean
  /** `null` if it leaves the latency alone. */
  readonly latency: Latency | null
}

export function getChangeTraits({ loss = 0, duplication = 0, latency }: LinkChange): ChangeTraits {
  return { isLossy: loss > 0, duplicates: duplication > 0, latency: latency ?? null }
}

/** Lists the options of the network, and those of single links. */
function listOwnOptions({ network }: Scenario): LinkChange[] {
  return [network, ...Object.values(network.links ?? {})]
}

/** Lists the faults that some link has by itself. */
export function listLinkFaults(scenario: Scenario): ('loss' | 'duplication' | 'corruption')[] {
  const links = listOwnOptions(scenario)
  return (['loss', 'duplication', 'corruption'] as const).filter((kind) =>
    links.some((options) => (options[kind] ?? 0) > 0),
  )
}

/** Whether some link has a rule other than its latency, which the searches keep by themselves. */
export function hasOwnRules(scenario: Scenario): boolean {
  return listOwnOptions(scenario).some(({ latency: _, ...rest }) => listLinkRules(rest).length > 0)
}

/** Whether a scenario lists this fault, with a time or a condition. */
export function isPrescribed({ faults }: Scenario, fault: Fault): boolean {
  return faults.some((source) => 'fault' in source && equal(source.fault, fault))
}

/**
 * Lists the prescribed `degrade` faults of a plan on which correct code may rely, as it does on the
 * options of `network`: they have no end, and do more than add random faults.
 * @param until Those that begin later do not count.
 */
export function listLastingChanges(scenario: Scenario, plan: Plan, until = Infinity): Fault[] {
  const timed = plan.faults.filter(({ at }) => at <= until)
  const conditional = plan.conditions.map((index) => scenario.faults[index]!)
  return [...timed, ...conditional.filter((source) => 'when' in source)]
    .map(({ fault }) => fault)
    .filter(
      (fault) =>
        fault.type === 'degrade' &&
        fault.lasts === undefined &&
        !addsOnlyRandomFaults(fault.change) &&
        isPrescribed(scenario, fault),
    )
}

function addsOnlyRandomFaults(change: LinkChange): boolean {
  const { loss, duplication, corruption, corruptionIs, ...others } = change
  return (
    Object.values(others).every((value) => value === undefined) &&
    listLinkRules(change).length === 0 &&
    ![loss, duplication, corruption].includes(0) &&
    (corruptionIs !== 'detected' || corruption !== undefined)
  )
}

/** A `degrade` fault that a scenario prescribes. */
interface Degradation {
  /** When it is sure to be in effect; `null` if it waits for a condition. */
  readonly period: { readonly start: Micros; readonly end: Micros } | null
  readonly fault: Extract<Fault, { type: 'degrade' }>
}

/** In the order in which they begin. */
function listDegradations({ faults, healAt }: Scenario): Degradation[] {
  const heals = faults.filter((source) => 'fault' in source && source.fault.type === 'heal')
  const degradations = faults.flatMap((source): Degradation | [] => {
    if (!('fault' in source) || source.fault.type !== 'degrade') return []
    const { fault } = source
    if (!('at' in source)) return { period: null, fault }
    const { at: start } = source
    // A heal that waits for a condition may come at once.
    const ends = heals.map((heal) => ('at' in heal ? heal.at : start)).filter((at) => at >= start)
    const end = Math.min(start + (fault.lasts ?? Infinity), healAt ?? Infinity, ...ends)
    return { period: { start, end }, fault }
  })
  return degradations.sort((a, b) => (a.period?.start ?? 0) - (b.period?.start ?? 0))
}

export class LinkTable {
  /** The network without faults. */
  readonly network: Network
  /** The range of the latency of links that have none of their own, in µs. */
  private readonly defaultLatencyRange: readonly [Micros, Micros]
  /** Whether some link has its own latency, or delivers in order at some time. */
  private readonly hasSpecialLinks: boolean
  private readonly bound: LatencyBound
  readonly nodes: readonly string[]
  private readonly degradations: readonly Degradation[]
  private readonly traits = new Map<number, LinkTraits>()

  constructor(scenario: Scenario, bound: LatencyBound) {
    const { network } = scenario
    this.bound = bound
    this.nodes = Object.keys(scenario.nodes)
    const locations = Object.values(getNodeLocations(scenario))
    this.network = new Network(this.nodes, network, 'limits', locations)
    this.degradations = listDegradations(scenario)
    this.defaultLatencyRange = getLatencyRange(network.latency ?? defaultLink.latency)
    this.hasSpecialLinks =
      network.topology !== undefined ||
      network.links !== undefined ||
      network.order === 'fifo' ||
      this.degradations.some(setsFifo) ||
      new Set(locations.map(({ machine }) => machine)).size < locations.length
  }

  /** Returns what a link does by itself, or while these changes replace some of its options. */
  get(route: Route, changes: readonly LinkChange[] = []): LinkTraits {
    if (changes.length > 0) return this.computeTraits(this.getOptions(route, changes))
    const { nodes } = this
    const link = nodes.indexOf(route.from) * nodes.length + nodes.indexOf(route.to)
    return getOrCreate(this.traits, link, () => this.computeTraits(this.getOptions(route, [])))
  }

  getBehaviour(route: Route, changes: readonly LinkChange[]): LinkBehaviour {
    const { nodes } = this
    return changes.length > 0
      ? new LinkBehaviour(this.getOptions(route, changes))
      : this.network.getBehaviour(nodes.indexOf(route.from), nodes.indexOf(route.to))
  }

  /** Returns the most that a link may do by itself, or under the prescribed faults of some time. */
  getAt(route: Route, time: Micros): LinkTraits {
    let link = this.get(route)
    for (const degradation of this.listDegradations(route)) {
      if (!isInEffect(degradation, time)) continue
      const { latency, isLossy, duplicates } = getChangeTraits(degradation.fault.change)
      link = {
        ...link,
        latencyMax: Math.max(link.latencyMax, latency ? getLatencyMax(latency, this.bound) : 0),
        isLossy: link.isLossy || isLossy,
        duplicates: link.duplicates || duplicates,
      }
    }
    return link
  }

  /** Lists the prescribed changes of a link at some time. One with a condition counts if it adds order. */
  listChangesAt(route: Route, time: Micros): LinkChange[] {
    return this.listDegradations(route)
      .filter((degradation) =>
        degradation.period === null ? setsFifo(degradation) : isInEffect(degradation, time),
      )
      .map(({ fault }) => fault.change)
  }

  /** Whether a link delivers in order, by itself or under some prescribed fault. */
  mayBeFifo(route: Route): boolean {
    return this.get(route).isFifo || this.listDegradations(route).some(setsFifo)
  }

  /** Whether a pin loses, duplicates or delays its message, and does not only choose its latency. */
  isDisturbance({ from, to, arrivals }: Pick<Pin, 'from' | 'to' | 'arrivals'>): boolean {
    return arrivals.length !== 1 || arrivals[0]! > this.get({ from, to }).latencyMax
  }

  /** Returns a network without randomness, which keeps the scenario's special links. */
  createNetwork(latency: Micros, pins: readonly Pin[] = []): PinnedNetwork {
    return { latency, pins, ...(this.hasSpecialLinks && { keepsLinks: true }) }
  }

  /**
   * Returns constant latencies to try in µs: round values within the range that the run used. A
   * slower network could violate properties that hold in the scenario.
   */
  listFixedLatencies(sent: readonly SentMessage[]): readonly Micros[] {
    const delays = listDelays(sent)
    const [min = 0, max = ms(1)] = [delays[0], delays.at(-1)]
    const round = [ms(1), ms(5), ms(10), ms(20), ms(50)].filter(
      (latency) => latency >= roundDownToMs(min) && latency <= max,
    )
    const median = delays[delays.length >> 1]!
    const candidates = round.length > 0 ? round : [roundDownToMs(median) || median]
    return [...new Set(candidates.map((latency) => this.clampLatency(latency)))]
  }

  /** Returns the median delay in µs, in whole milliseconds if the scenario allows that. */
  computeMedianLatency(sent: readonly SentMessage[]): Micros {
    const delays = listDelays(sent)
    const median = delays[delays.length >> 1] ?? 0
    return this.clampLatency(Math.max(1, Math.round(median / ms(1))) * ms(1))
  }

  /** Returns the nearest latency that the scenario's links can have. */
  clampLatency(latency: Micros): Micros {
    const [min, max] = this.defaultLatencyRange
    return Math.min(max, Math.max(min, latency))
  }

  private listDegradations({ from, to }: Route): Degradation[] {
    return this.degradations.filter(
      ({ fault }) =>
        from !== to && fault.from?.includes(from) !== false && fault.to?.includes(to) !== false,
    )
  }

  private getOptions({ from, to }: Route, changes: readonly LinkChange[]): LinkOptions {
    return this.network.getOptions(this.nodes.indexOf(from), this.nodes.indexOf(to), changes)
  }

  private computeTraits(options: LinkOptions): LinkTraits {
    const { latencyMin, isLost } = getGuarantee(options, () => 0)
    const mayQueue = this.bound === 'possible' && options.bandwidth !== null
    return {
      latencyMin,
      latencyMax: mayQueue ? Infinity : getLatencyMax(options.latency, this.bound),
      isLossy: options.loss > 0,
      isDead: isLost,
      duplicates: options.duplication > 0,
      corrupts: options.corruption > 0,
      isFifo: options.order === 'fifo',
    }
  }
}

/** Returns the delays of the messages between different nodes in µs, ascending. */
export function listDelays(sent: readonly SentMessage[]): Micros[] {
  return sent
    .flatMap(({ from, to, arrivals }) => (from === to ? [] : arrivals))
    .sort((a, b) => a - b)
}

function roundDownToMs(time: Micros): Micros {
  return Math.floor(time / ms(1)) * ms(1)
}

function isInEffect({ period }: Degradation, time: Micros): boolean {
  return period !== null && period.start <= time && time < period.end
}

function setsFifo({ fault }: Degradation): boolean {
  return fault.change.order === 'fifo'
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
