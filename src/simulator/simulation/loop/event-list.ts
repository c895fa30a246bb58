import { UsageError } from '../../kernel/errors.ts'
import { EventQueue, headerWords } from '../../kernel/event-queue.ts'
import type { Micros } from '../../kernel/time.ts'

/**
 * The kinds of event list entry. The event loop sends those below `fault` to `NodeEvents`, and the
 * rest to `ClusterEvents`.
 */
export const entryKinds = {
  // An unused entry.
  free: 0,
  deliver: 1,
  // A message arrives with detectable corruption.
  corrupted: 2,
  timer: 3,
  // A busy node becomes ready to handle its backlog.
  wake: 4,
  // A message leaves a sender that was busy.
  depart: 5,
  // An fsync completes.
  synced: 6,
  // A write of persistent fields completes.
  durable: 7,
  fault: 8,
  faultEnd: 9,
  // All faults end.
  heal: 10,
  cancelled: 11,
  // All random streams switch to another seed.
  reseed: 12,
  // Simulated CPU or disk work completes.
  workDone: 13,
  // A transfer through bandwidth-limited interfaces completes.
  transferDone: 14,
  // A connection's transport event.
  segment: 15,
  connectionDelivery: 16,
  addNode: 17,
  removeNode: 18,
  // The built-in metrics are sampled.
  sampleGauges: 19,
  // A message held by a `delay` fault is due.
  releaseHeldMessage: 20,
  // The timer of a fault trigger or a script is due.
  reactionTimer: 21,
} as const

/**
 * Offsets of an entry's fields, in 32-bit words. The first holds the kind in its low bits, and the
 * message type number above them.
 */
export const entryLayout = {
  kindOffset: headerWords,
  nodeOffset: headerWords + 1,
  peerOffset: headerWords + 2,
  argumentOffset: headerWords + 3,
  causeOffset: headerWords + 4,
  kindBits: 5,
  kindMask: 31,
} as const
const { kindOffset, nodeOffset, peerOffset, argumentOffset, causeOffset, kindBits, kindMask } =
  entryLayout

/**
 * A run's virtual clock and pending events. An entry is a few 32-bit words in the `EventQueue` plus
 * a payload reference: 36 bytes and no allocation. `node` is the index of the affected node, `peer`
 * the other endpoint, `argument` a call id, timer generation or incarnation depending on the kind,
 * and `cause` the index of the causing event in the recorded trace.
 */
export class EventList {
  /** The current simulation time in µs. */
  now: Micros = 0
  readonly queue = new EventQueue()
  /** Indexed by entry number, which starts at 1. */
  readonly payloads: unknown[] = [null]
  /** When {@link applyBackoff} begins to take effect; `null` for never. */
  backoffFrom: Micros | null = null
  private readonly capacity: number

  /**
   * @param capacity The maximum number of entries. It stops a handler that sends or sets timers in
   *   an infinite loop.
   */
  constructor(capacity: number) {
    this.capacity = capacity
  }

  /**
   * Returns the interval of a periodic entry that does not count as an event, such as a keep-alive
   * probe. It grows with the time since `backoffFrom`, so that a run of years has few of them.
   */
  applyBackoff(interval: Micros): Micros {
    if (this.backoffFrom === null) return interval
    return Math.max(interval, Math.floor((this.now - this.backoffFrom) / 100))
  }

  /** Schedules an event without a peer or message type. */
  schedule(
    at: Micros,
    kind: number,
    node: number,
    payload: unknown,
    argument = 0,
    cause = -1,
  ): void {
    this.add(at, kind, node, -1, argument, cause, payload)
  }

  /** Schedules an event. */
  add(
    at: Micros,
    kind: number,
    node: number,
    peer: number,
    argument: number,
    cause: number,
    payload: unknown,
    type = 0,
  ): void {
    const { queue, payloads } = this
    const entry = queue.allocate()
    const { words } = queue
    // The `| 0` casts let V8 skip number type checks on the stores.
    words[entry + kindOffset] = kind | (type << kindBits)
    words[entry + nodeOffset] = node | 0
    words[entry + peerOffset] = peer | 0
    words[entry + argumentOffset] = argument | 0
    words[entry + causeOffset] = cause | 0
    const entryNumber = queue.toEntryNumber(entry)
    if (entryNumber < payloads.length) payloads[entryNumber] = payload
    else this.append(payload)
    queue.push(at, entry)
  }

  /**
   * Stores the payload of an entry that has never been used.
   * @throws UsageError beyond the capacity.
   */
  append(payload: unknown): void {
    if (this.payloads.push(payload) <= this.capacity) return
    const type = (payload as { readonly type?: unknown } | null | undefined)?.type
    throw new UsageError(
      `Expected at most ${this.capacity} pending events, got more; does a handler ${typeof type === 'string' ? `send '${type}'` : 'set timers'} in an endless loop?`,
    )
  }

  getKind(entry: number): number {
    return this.queue.words[entry + kindOffset]! & kindMask
  }

  /** The number of the message's type. */
  getType(entry: number): number {
    return this.queue.words[entry + kindOffset]! >> kindBits
  }

  getNode(entry: number): number {
    return this.queue.words[entry + nodeOffset]!
  }

  getPeer(entry: number): number {
    return this.queue.words[entry + peerOffset]!
  }

  getArgument(entry: number): number {
    return this.queue.words[entry + argumentOffset]!
  }

  getCause(entry: number): number {
    return this.queue.words[entry + causeOffset]!
  }

  getPayload(entry: number): unknown {
    return this.payloads[this.queue.toEntryNumber(entry)]
  }

  /** Frees an entry that has been popped. */
  release(entry: number): void {
    const { queue } = this
    queue.words[entry + kindOffset] = entryKinds.free
    this.payloads[queue.toEntryNumber(entry)] = undefined
    queue.release(entry)
  }

  /** Requeues a popped entry at the current time, after all others due now. */
  requeue(entry: number): void {
    this.queue.push(this.now, entry)
  }

  /** Moves a pending entry that is due now behind all others due now. */
  moveToBack(entry: number): void {
    this.add(
      this.now,
      this.getKind(entry),
      this.getNode(entry),
      this.getPeer(entry),
      this.getArgument(entry),
      this.getCause(entry),
      this.getPayload(entry),
      this.getType(entry),
    )
    this.cancel(entry)
  }

  /** Turns a pending entry into a no-op. */
  cancel(entry: number): void {
    const { queue } = this
    queue.words[entry + kindOffset] = entryKinds.cancelled
    this.payloads[queue.toEntryNumber(entry)] = undefined
  }

  /** Lists the pending entries in order. Too slow for the hot path. */
  listPending(): { time: Micros; entry: number }[] {
    return this.queue.listPending()
  }

  /** Lists all unreleased entries, pending or popped, in arbitrary order. */
  listLive(): number[] {
    return this.queue.listAllocated().filter((entry) => this.getKind(entry) !== entryKinds.free)
  }

  listLiveOfKind(kind: number): number[] {
    return this.queue.findAllocated(kindOffset, kindMask, kind)
  }
}

/** The payload of a `synced` entry: an fsync in progress. */
export interface PendingSync {
  readonly file: string
  /** The name of the node's handler that runs when it completes. */
  readonly completion: string
  /** The number of writes made before it started, which it makes durable. */
  readonly coveredWrites: number
}
