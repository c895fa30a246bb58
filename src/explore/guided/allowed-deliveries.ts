import type { Fault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { createLatencySampler } from '../../simulator/network/latency.ts'
import type { LinkBehaviour } from '../../simulator/network/link-behaviour.ts'
import { Network } from '../../simulator/network/network.ts'
import { listCutPairs } from '../../simulator/network/partition.ts'
import { resolveLocations } from '../../simulator/node/machine.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/** Bounds an outage of a node or link. Times are in µs. */
export interface OutageLimit {
  readonly durationMax: Micros
  /** The time without a disturbance that ends an outage. */
  readonly recoveryTime: Micros
}

/** A fault that a generator drew, with the limit of that generator. */
export interface SampledFault {
  readonly fault: Fault
  readonly limits: { readonly outage: OutageLimit }
}

/** What a guided run may do to a link's messages. */
export interface LinkLimits {
  /** For how long messages may be lost; `null` if they may not. */
  readonly loss: OutageLimit | null
  /** For how long messages may be delayed while later ones overtake them; `null` if they may not. */
  readonly delay: OutageLimit | null
  readonly canDuplicate: boolean
  /** The longest time in µs from sending a message to the arrival of it or of a copy. */
  readonly delayMax: Micros
  /** The link without faults. */
  readonly behaviour: LinkBehaviour
}

/** What one sampled fault does to the messages of its links. Times are in µs. */
interface LinkEffect {
  /** `null` stands for all nodes. */
  readonly senders: ReadonlySet<string> | null
  readonly receivers: ReadonlySet<string> | null
  readonly outage: OutageLimit
  readonly loses?: boolean
  readonly duplicates?: boolean
  /** A high percentile of the degraded latency. */
  readonly latency?: Micros
  /** How long a clog holds messages back. */
  readonly clog?: Micros
  /** The extra delay of a `delay` fault, and whether only a copy of the message is delayed. */
  readonly delay?: Micros
  readonly replays?: boolean
}

// A latency sampler maps a uniform 32-bit draw to a latency, so these draws give the median and
// the 99.6th percentile.
const medianDraw = 0x8000_0000
const highDraw = 0xff00_0000

/** Derives the limits of each link from a sample of the scenario's generated faults. */
export class AllowedDeliveries {
  /** The median latency between the first and the last server in µs, at least 1. */
  readonly typicalLatency: Micros
  /**
   * Whether the scenario limits how many nodes may be cut off. Losing chosen messages could cut off
   * more, so it is then not allowed.
   */
  readonly limitsPartitions: boolean
  /** Whether the scenario's faults allow losing, delaying or duplicating chosen messages. */
  readonly canDisturbMessages: boolean
  private readonly scenario: Scenario
  private readonly nodes: readonly string[]
  private readonly network: Network
  private readonly faults: readonly SampledFault[]
  private readonly effects: readonly LinkEffect[]
  /** The links that some partition cuts, by `from · nodeCount + to`. */
  private cutLinks: Map<number, OutageLimit> | null = null
  private readonly limitsByLink = new Map<number, LinkLimits>()

  constructor(scenario: Scenario, faults: readonly SampledFault[], limitsPartitions: boolean) {
    const { machines, network } = scenario
    const nodes = Object.keys(scenario.nodes)
    const locations =
      Object.keys(machines).length > 0
        ? resolveLocations(nodes, machines, network.topology ?? null)
        : null
    this.scenario = scenario
    this.nodes = nodes
    this.network = new Network(nodes, network, 'link limits', locations)
    this.faults = faults
    this.effects = faults.flatMap(describeEffect)
    this.limitsPartitions = limitsPartitions
    this.canDisturbMessages = faults.some(
      ({ fault: { type } }) =>
        type === 'degrade' || type === 'delay' || (type === 'partition' && !limitsPartitions),
    )
    const isServer = (id: string) => !scenario.nodes[id]!.definition.client
    const [first, last] = [nodes.findIndex(isServer), nodes.findLastIndex(isServer)]
    const behaviour =
      first !== last && this.network.crossesMachines(first, last)
        ? this.network.getBehaviour(first, last)
        : this.network.defaultBehaviour
    this.typicalLatency = Math.max(1, behaviour.latency(medianDraw))
  }

  /** Returns the limits of the link between two nodes, given by their indexes. */
  getLimits(from: number, to: number): LinkLimits {
    const link = from * this.nodes.length + to
    let limits = this.limitsByLink.get(link)
    if (limits === undefined) {
      limits = this.computeLimits(from, to)
      this.limitsByLink.set(link, limits)
    }
    return limits
  }

  private computeLimits(from: number, to: number): LinkLimits {
    const behaviour = this.network.getBehaviour(from, to)
    const [sender, receiver] = [this.nodes[from]!, this.nodes[to]!]
    const isRemote = this.network.crossesMachines(from, to)
    const effects = this.effects.filter(
      ({ senders, receivers }) =>
        isRemote && senders?.has(sender) !== false && receivers?.has(receiver) !== false,
    )
    const canReorder = isRemote && !behaviour.isFifo
    const findMax = (field: 'latency' | 'clog' | 'delay') =>
      effects.reduce((max, effect) => Math.max(max, effect[field] ?? 0), 0)
    const isSlowed = canReorder && effects.some(({ latency }) => latency !== undefined)
    const { network } = this.scenario
    const linkOptions = network.links?.[`${sender}>${receiver}`]
    const isDuplicating =
      (linkOptions?.duplication ?? network.duplication ?? 0) > 0 ||
      effects.some(({ duplicates }) => duplicates)
    // A chosen arrival time overrides the link's own loss, and must not revive a dead link.
    const isDead = (linkOptions?.loss ?? network.loss ?? 0) >= 1_000_000
    const findLimit = (allows: (effect: LinkEffect) => boolean | undefined) =>
      effects.reduce<OutageLimit | null>(
        (limit, effect) => (allows(effect) ? widen(limit, effect.outage) : limit),
        null,
      )
    return {
      loss:
        isRemote && !this.limitsPartitions
          ? widen(
              findLimit(({ loses }) => loses),
              this.findCutLimit(from, to),
            )
          : null,
      delay: isDead
        ? null
        : findLimit(
            ({ latency, replays }) => (canReorder && latency !== undefined) || replays === false,
          ),
      canDuplicate:
        !isDead && ((canReorder && isDuplicating) || effects.some(({ replays }) => replays)),
      // A message that was overtaken on a slow link may then be held back by a clog as well.
      delayMax:
        Math.max(behaviour.latency(highDraw), isSlowed ? findMax('latency') : 0) +
        (isSlowed ? findMax('clog') : 0) +
        findMax('delay'),
      behaviour,
    }
  }

  private findCutLimit(from: number, to: number): OutageLimit | null {
    const { nodes } = this
    if (this.cutLinks === null) {
      const indexes = new Map(nodes.map((id, index) => [id, index]))
      this.cutLinks = new Map()
      for (const { fault, limits } of this.faults)
        for (const [a, b] of fault.type === 'partition' ? listCutPairs(fault.cut, nodes) : []) {
          const link = indexes.get(a)! * nodes.length + indexes.get(b)!
          this.cutLinks.set(link, widen(this.cutLinks.get(link) ?? null, limits.outage)!)
        }
    }
    return this.cutLinks.get(from * nodes.length + to) ?? null
  }
}

/** Returns the limit that allows the longer outages. */
function widen(a: OutageLimit | null, b: OutageLimit | null): OutageLimit | null {
  return a === null || (b !== null && b.durationMax > a.durationMax) ? b : a
}

function describeEffect({ fault, limits: { outage } }: SampledFault): LinkEffect | [] {
  const links = ({ from, to }: { from?: readonly string[]; to?: readonly string[] }) => ({
    outage,
    senders: from ? new Set(from) : null,
    receivers: to ? new Set(to) : null,
  })
  if (fault.type === 'clog') return { ...links(fault), clog: fault.lasts ?? 0 }
  if (fault.type === 'delay' && fault.message === undefined)
    return { ...links(fault), delay: fault.by, replays: fault.duplicate === true }
  if (fault.type !== 'degrade') return []
  const { loss = 0, duplication = 0, latency } = fault.change
  return {
    ...links(fault),
    loses: loss > 0,
    duplicates: duplication > 0,
    ...(latency !== undefined && { latency: createLatencySampler(latency)(highDraw) }),
  }
}
