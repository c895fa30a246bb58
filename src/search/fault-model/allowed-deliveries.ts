import { mapToIndexes } from '../../simulator/data/collections.ts'
import { affectsLinks } from '../../simulator/faults/traits.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { createLatencySampler } from '../../simulator/network/latency.ts'
import type { LinkBehaviour } from '../../simulator/network/link-behaviour.ts'
import { listCutPairs } from '../../simulator/network/partition.ts'
import type { FaultTemplate, FaultTemplates, OutageLimit } from './fault-templates.ts'
import {
  getChangeTraits,
  highDraw,
  type LinkChange,
  type LinkTable,
  type Route,
} from './link-table.ts'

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
  /** `undefined` stands for all nodes. */
  readonly senders: readonly string[] | undefined
  readonly receivers: readonly string[] | undefined
  readonly outage: OutageLimit
  readonly loses: boolean
  readonly duplicates: boolean
  /** A high percentile of the degraded latency. */
  readonly latency: Micros | null
  /** How long a clog holds messages back. */
  readonly clog: Micros
  /** The extra delay of a `delay` fault, and whether only a copy of the message is delayed. */
  readonly delay: Micros
  readonly replays: boolean | null
}

/** The draw for which a latency sampler returns its median. */
const medianDraw = 0x8000_0000

/** Derives the limits of each link from a sample of the scenario's generated faults. */
export class AllowedDeliveries {
  private readonly templates: FaultTemplates
  /** The links that some partition cuts, by `from · nodeCount + to`. */
  private cutLinks: Map<number, OutageLimit> | null = null
  private readonly limitsByLink = new Map<number, LinkLimits>()
  readonly links: LinkTable
  private readonly nodes: readonly string[]
  private readonly effects: LinkEffect[]
  /** Whether the scenario's faults allow losing, delaying or duplicating chosen messages. */
  readonly canDisturbMessages: boolean
  /** Whether some fault lets later messages overtake a message, or a copy of it. */
  readonly canReorderMessages: boolean
  /** The median latency between the first and the last server in µs, at least 1. */
  readonly typicalLatency: number

  constructor(links: LinkTable, templates: FaultTemplates) {
    const { sampled: faults, limitsPartitions, context } = templates
    this.templates = templates
    this.nodes = links.nodes
    this.links = links
    const { network } = links
    this.effects = faults.flatMap(describeEffect)
    this.canDisturbMessages = faults.some(
      ({ fault: { type } }) =>
        type === 'degrade' || type === 'delay' || (type === 'partition' && !limitsPartitions),
    )
    const first = this.nodes.findIndex((id) => context.nodes.includes(id))
    const last = this.nodes.findLastIndex((id) => context.nodes.includes(id))
    const behaviour =
      first !== last && network.crossesMachines(first, last)
        ? network.getBehaviour(first, last)
        : network.defaultBehaviour
    this.canReorderMessages = this.effects.some(
      ({ latency, delay }) => delay > 0 || (latency !== null && !behaviour.isFifo),
    )
    this.typicalLatency = Math.max(1, behaviour.latency(medianDraw))
  }

  /** Returns the limits of the link between two nodes, given by their indexes. */
  getLimits(from: number, to: number): LinkLimits {
    const link = from * this.nodes.length + to
    let limits = this.limitsByLink.get(link)
    if (limits === undefined) {
      limits = this.getLimitsUnder({ from: this.nodes[from]!, to: this.nodes[to]! }, [])
      this.limitsByLink.set(link, limits)
    }
    return limits
  }

  /** Returns the limits of a link while these changes replace some of its options. */
  getLimitsUnder(route: Route, changes: readonly LinkChange[]): LinkLimits {
    const { from: sender, to: receiver } = route
    const from = this.nodes.indexOf(sender)
    const to = this.nodes.indexOf(receiver)
    const behaviour = this.links.getBehaviour(route, changes)
    const { isFifo, isDead, duplicates } = this.links.get(route, changes)
    const isRemote = this.links.network.crossesMachines(from, to)
    const canReorder = isRemote && !isFifo
    let canDuplicate = canReorder && duplicates
    let loss: OutageLimit | null = null
    let delay: OutageLimit | null = null
    let latencyMax = behaviour.latency(highDraw)
    let clogMax = 0
    let extraDelayMax = 0
    let isSlowed = false
    for (const effect of isRemote ? this.effects : []) {
      const { senders, receivers, outage, latency, replays } = effect
      if (senders?.includes(sender) === false || receivers?.includes(receiver) === false) continue
      const slows = canReorder && latency !== null
      if (effect.loses) loss = widen(loss, outage)
      if (slows || replays === false) delay = widen(delay, outage)
      if (slows) latencyMax = Math.max(latencyMax, latency)
      isSlowed ||= slows
      canDuplicate ||= (canReorder && effect.duplicates) || replays === true
      clogMax = Math.max(clogMax, effect.clog)
      extraDelayMax = Math.max(extraDelayMax, effect.delay)
    }
    const mayCut = isRemote && !this.templates.limitsPartitions
    return {
      loss: mayCut ? widen(loss, this.findCutLimit(from, to)) : null,
      // A chosen arrival time overrides the link's own loss, and must not revive a dead link.
      delay: isDead ? null : delay,
      canDuplicate: !isDead && canDuplicate,
      // A message that was overtaken on a slow link may then be held back by a clog as well.
      delayMax: latencyMax + (isSlowed ? clogMax : 0) + extraDelayMax,
      behaviour,
    }
  }

  private findCutLimit(from: number, to: number): OutageLimit | null {
    if (this.cutLinks === null) {
      const indexes = mapToIndexes(this.nodes)
      this.cutLinks = new Map()
      for (const { fault, limits } of this.templates.sampled)
        for (const [a, b] of fault.type === 'partition'
          ? listCutPairs(fault.cut, this.nodes)
          : []) {
          const link = indexes.get(a)! * this.nodes.length + indexes.get(b)!
          this.cutLinks.set(link, widen(this.cutLinks.get(link) ?? null, limits.outage)!)
        }
    }
    return this.cutLinks.get(from * this.nodes.length + to) ?? null
  }
}

/** Returns the limit that allows the longer outages. */
function widen(a: OutageLimit | null, b: OutageLimit | null): OutageLimit | null {
  return a === null || (b !== null && b.durationMax > a.durationMax) ? b : a
}

function describeEffect({ fault, limits: { outage } }: FaultTemplate): LinkEffect | [] {
  if (!affectsLinks(fault)) return []
  // A further type needs its effect here, and a decision in `canDisturbMessages`.
  fault.type satisfies 'clog' | 'degrade' | 'delay'
  const isDelay = fault.type === 'delay'
  if (isDelay && fault.message !== undefined) return []
  const change = fault.type === 'degrade' ? fault.change : {}
  const { isLossy, duplicates, latency } = getChangeTraits(change)
  // Written out, so that all effects have one hidden class.
  return {
    senders: fault.from,
    receivers: fault.to,
    outage,
    loses: isLossy,
    duplicates,
    latency: latency && createLatencySampler(latency)(highDraw),
    clog: fault.type === 'clog' ? (fault.lasts ?? 0) : 0,
    delay: isDelay ? fault.by : 0,
    replays: isDelay ? fault.duplicate === true : null,
  }
}
