// Replaces the network's random decisions with fixed ones ("pins"), so that a run's saved inputs
// (its plan) can reproduce and shrink an exact message schedule.

import { UsageError } from '../../kernel/errors.ts'
import { type Micros, us } from '../../kernel/time.ts'
import type { Network } from '../../network/network.ts'
import type { AnyMessage, Connection, NodeId } from '../../node/context.ts'

/** Fixes the delivery of one message, overriding the network's random decision. */
export interface Pin {
  readonly from: NodeId
  readonly to: NodeId
  /** The message's 1-based position on its link. */
  readonly nth: number
  /** The delay of each delivered copy in µs; empty if the message is dropped. */
  readonly arrivals: readonly Micros[]
  /** Corrupts the first copy: `detected`, or silently with these random bits. */
  readonly damage?: 'detected' | number
  /**
   * In a pinned network, the connection that carries it. `nth` then counts the segments that `from`
   * sends on it, including connect and close. It arrives at most once, and in order.
   */
  readonly over?: Connection
  /**
   * Makes this pin describe the failure of the connection `over`, not a message. `to` is
   * disconnected with this reason `arrivals[0]` µs after the connection was opened. The resets and
   * timeouts that would otherwise disconnect `to` are ignored.
   */
  readonly fails?: 'reset' | 'timed out'
}

/** A deterministic network: every message takes `latency` µs unless it is pinned. */
export interface PinnedNetwork {
  readonly latency: Micros
  readonly pins: readonly Pin[]
  /**
   * Whether the scenario's per-link settings still apply. A link within a machine, or one
   * configured by `topology` or `links`, then takes the median of its own latency, and a FIFO link
   * stays in order.
   * @defaultValue false
   */
  readonly keepsLinks?: boolean
}

/** The delay of each copy of a message, and whether the first is corrupted. */
export type DeliveryDecision = Pick<Pin, 'arrivals' | 'damage'>

/** A sent message, with its endpoints as node indexes. */
export interface IndexedMessage {
  readonly from: number
  readonly to: number
  readonly message: AnyMessage
  /** A request's id, its negation for the reply, or 0. */
  readonly call: number
}

/**
 * Decides the delivery of each message in send order. `null` leaves the decision to the random
 * network.
 */
export interface DeliveryPolicy {
  next(from: number, to: number, message: AnyMessage, call: number): DeliveryDecision | null
  /** Called for each message that is sent over a connection, whose delivery it cannot decide. */
  onConnectionSend?(from: number, to: number, message: AnyMessage): void
  /** Called when a partition has begun and has dropped what was in flight on the blocked links. */
  onCutInFlight?(): void
  /** Called when a fault at a call was to drop or hold the last message, but no copy was left. */
  onCallFaultMissed?(): void
}

/** The delivery policy given by a plan's pins. */
export class PinnedDeliveries implements DeliveryPolicy {
  /** The keys are numbers, because every message is looked up, and building a text is slow. */
  private readonly pins = new Map<number, Pin>()
  private readonly nodeCount: number
  /** The decision for unpinned messages; `null` to leave them to the random network. */
  private readonly defaultDecision: DeliveryDecision | null
  private readonly loopbackDecision: DeliveryDecision = { arrivals: [us(1)] }
  private readonly counts: LinkMessageCounter

  /**
   * @param latency The latency of unpinned messages; `null` to leave them to the random network.
   * @throws UsageError if a pin is malformed or names an unknown node.
   */
  constructor(latency: Micros | null, pins: readonly Pin[], nodes: readonly NodeId[]) {
    if (latency !== null) checkLatency(latency)
    this.defaultDecision = latency === null ? null : { arrivals: [latency] }
    this.counts = new LinkMessageCounter(nodes.length)
    this.nodeCount = nodes.length
    for (const pin of pins) {
      const from = nodes.indexOf(pin.from)
      const to = nodes.indexOf(pin.to)
      if (
        from < 0 ||
        to < 0 ||
        !(Number.isSafeInteger(pin.nth) && pin.nth >= 1) ||
        !pin.arrivals.every(isValidTime)
      )
        throw new UsageError(
          `Expected a pin to be { from, to, nth, arrivals } with nodes of ${nodes.join(', ')}, nth from 1 and arrivals in whole µs, got ${JSON.stringify(pin)}.`,
        )
      if (pin.over === undefined) this.pins.set(this.toKey(from, to, pin.nth), pin)
    }
  }

  private toKey(from: number, to: number, nth: number): number {
    return (nth * this.nodeCount + from) * this.nodeCount + to
  }

  next(from: number, to: number): DeliveryDecision | null {
    const nth = this.counts.next(from, to)
    const pin = this.pins.get(this.toKey(from, to, nth))
    return (
      pin ??
      (from === to && this.defaultDecision !== null ? this.loopbackDecision : this.defaultDecision)
    )
  }
}

/** The delivery policy of a pinned network with `keepsLinks`. */
class LinkAwareDeliveries implements DeliveryPolicy {
  private readonly pins: PinnedDeliveries
  private readonly latency: Micros
  private readonly network: Network
  private readonly clock: { readonly now: Micros }

  constructor(
    { latency, pins }: PinnedNetwork,
    nodes: readonly NodeId[],
    network: Network,
    clock: { readonly now: Micros },
  ) {
    checkLatency(latency)
    this.pins = new PinnedDeliveries(null, pins, nodes)
    this.latency = latency
    this.network = network
    this.clock = clock
  }

  next(from: number, to: number): DeliveryDecision {
    const { network } = this
    const { now } = this.clock
    const decision = this.pins.next(from, to) ?? {
      arrivals: [network.getFixedLatency(from, to, this.latency)],
    }
    return keepLinkOrder(decision, network, from, to, now)
  }
}

/** Postpones the arrivals of a message that would overtake an earlier one on a FIFO link. */
export function keepLinkOrder(
  decision: DeliveryDecision,
  network: Network,
  from: number,
  to: number,
  now: Micros,
): DeliveryDecision {
  if (!network.getBehaviour(from, to).isFifo || network.isBlocked(from, to)) return decision
  const link = network.getLink(from, to)
  const arrivals = decision.arrivals.map((delay) => link.keepInOrder(now + delay) - now)
  return { ...decision, arrivals }
}

const isValidTime = (value: Micros) => Number.isSafeInteger(value) && value >= 0

function checkLatency(latency: Micros): void {
  if (!isValidTime(latency))
    throw new UsageError(
      `Expected the latency of a pinned network in whole µs, 0 or more, got ${latency}.`,
    )
}

/** A sent message with its delivery decision. */
export interface SentMessage extends Pin {
  /** When it was sent, µs. */
  readonly at: Micros
  readonly message: AnyMessage
}

/** Returns the pin that reproduces a sent message's delivery. */
export function toPin({ from, to, nth, arrivals, damage }: SentMessage): Pin {
  return { from, to, nth, arrivals, ...(damage !== undefined && { damage }) }
}

/** Identifies the nth message on a link, whose ends are both node ids or both indexes. */
export function formatPinKey<End>({ from, to, nth }: { from: End; to: End; nth: number }): string {
  return `${from}>${to}>${nth}`
}

/** Records every message and its delivery decision. */
export class SentMessageLog {
  readonly all: SentMessage[] = []
  private readonly nodes: readonly NodeId[]
  private readonly counts: LinkMessageCounter

  constructor(nodes: readonly NodeId[]) {
    this.nodes = nodes
    this.counts = new LinkMessageCounter(nodes.length)
  }

  add(
    at: Micros,
    from: number,
    to: number,
    message: AnyMessage,
    arrivals: readonly Micros[],
    damage?: Pin['damage'],
  ) {
    const nth = this.counts.next(from, to)
    const sent = { at, from: this.nodes[from]!, to: this.nodes[to]!, nth, message, arrivals }
    this.all.push(damage === undefined ? sent : { ...sent, damage })
  }
}

/** Counts the messages of each link from 1. */
export class LinkMessageCounter {
  private readonly counts: Int32Array
  private readonly nodeCount: number

  constructor(nodes: number) {
    this.nodeCount = nodes
    this.counts = new Int32Array(nodes * nodes)
  }

  next(from: number, to: number): number {
    return ++this.counts[from * this.nodeCount + to]!
  }
}

/** The fields of a plan that decide deliveries. */
interface PlannedDeliveries {
  readonly network?: PinnedNetwork
  readonly pins?: readonly Pin[]
}

/**
 * Returns the message deliveries that the plan fixes ("pins") in place of random ones; `null` if it
 * has none.
 */
export function createPinnedDeliveries(
  { network, pins }: PlannedDeliveries,
  nodes: readonly NodeId[],
): PinnedDeliveries | null {
  if (!network && !pins) return null
  return new PinnedDeliveries(network?.latency ?? null, network?.pins ?? pins ?? [], nodes)
}

/** Returns the policy with which a run follows its plan; `null` if the network decides everything. */
export function createDeliveryPolicy(
  plan: PlannedDeliveries,
  nodes: readonly NodeId[],
  network: Network,
  clock: { readonly now: Micros },
): DeliveryPolicy | null {
  return plan.network?.keepsLinks
    ? new LinkAwareDeliveries(plan.network, nodes, network, clock)
    : createPinnedDeliveries(plan, nodes)
}
