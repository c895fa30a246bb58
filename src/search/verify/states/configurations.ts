import { GrowingInts } from '../order/growing-ints.ts'
import type { Hash64 } from '../reduction/text-hash.ts'
import { tickInput } from './nodes/local-state.ts'
import type { LocalStates } from './nodes/local-states.ts'
import { deltaHighOffset, deltaLowOffset, PairCache, resultOffset } from './pair-cache.ts'
import { deriveLowHalf, type Hashes, hashQueuedMessage } from './state-hash.ts'

/** How pending messages are stored. */
interface QueueRules {
  /** Each link is a FIFO queue. */
  readonly isOrdered: boolean
  /** There is at most one copy of each message. */
  readonly isSet: boolean
  /** Some messages travel over connections, each of which is a FIFO link of its own. */
  readonly hasConnections?: boolean
  readonly hasBacklogs?: boolean
}

/** The length of a row, followed by the offsets of its fields. */
const rowLength = 7
const localStateOffset = 0
const localHashHighOffset = 1
const localHashLowOffset = 2
const hashHighOffset = 3
const hashLowOffset = 4
const messagesStartOffset = 5
const messagesEndOffset = 6

/**
 * The most copies of a message that a node may have queued to itself in a set network (one that
 * keeps every message and can redeliver it). Two suffice to expose races between copies.
 */
const loopbackCopiesMax = 2

/** Spreads the messages over the cache of sends. */
const envelopeStride = 40_503

/** No message, transition, step or node. */
export const none = -1

/**
 * Interns node configurations. A configuration is a node's local state plus its pending messages,
 * in canonical order. A global state is little more than one configuration id per node. Hashes are
 * additive: a state's is the sum of its configurations', and a configuration's is the sum of its
 * local state's and its messages'. They have 64 bits, kept as `high` and `low` halves.
 */
export class Configurations {
  /** Whether a message from a node to itself was left out, because enough copies were queued. */
  hasSkippedLoopback = false
  /** The interned local states and messages. */
  readonly local: LocalStates
  private readonly rules: QueueRules
  private readonly rows = new GrowingInts()
  /** The message lists of all configurations, concatenated. */
  private readonly messagePool = new GrowingInts()
  /**
   * From a configuration and a message to the configuration with that message. The index is linear
   * in the configuration's id, because the states of a batch have configurations with nearby ids,
   * which then share processor cache lines.
   */
  private readonly sendCache = new PairCache()
  /** An open-addressing hash table of id + 1. */
  private slots = new Int32Array(16)
  private count = 0
  /** Scratch space for the messages of the configuration being built. */
  private scratch = new Int32Array(0)
  private scratchLength = 0

  /** Whether a message's contribution to the hash is independent of the other pending messages. */
  readonly isAdditive: boolean

  constructor(local: LocalStates, rules: QueueRules) {
    this.local = local
    this.rules = rules
    this.isAdditive = !rules.isOrdered && !rules.isSet && !rules.hasConnections
  }

  get size(): number {
    return this.count
  }

  /** Memory use in bytes. */
  get bytes(): number {
    return this.rows.bytes + this.messagePool.bytes + this.sendCache.bytes + this.slots.byteLength
  }

  /** Returns the id of the local state. */
  getLocal(configuration: number): number {
    return this.rows.items[rowLength * configuration + localStateOffset]!
  }

  /** Returns the high half of the local state's hash. */
  localHigh(configuration: number): number {
    return this.rows.items[rowLength * configuration + localHashHighOffset]!
  }

  localLow(configuration: number): number {
    return this.rows.items[rowLength * configuration + localHashLowOffset]!
  }

  /** Sets `sum` to the sum of the hashes of the given nodes' local states. */
  sumLocalHashes(
    vector: Int32Array,
    start: number,
    nodes: Int32Array,
    sum: { high: number; low: number },
  ): void {
    const { items } = this.rows
    let high = 0
    let low = 0
    const { length } = nodes
    for (let index = 0; index < length; index++) {
      const offset = Math.imul(rowLength, vector[(start + nodes[index]!) | 0]!)
      high = (high + items[(offset + localHashHighOffset) | 0]!) | 0
      low = (low + items[(offset + localHashLowOffset) | 0]!) | 0
    }
    sum.high = high
    sum.low = low
  }

  /** Returns the high half of a configuration's hash. */
  high(configuration: number): number {
    return this.rows.items[rowLength * configuration + hashHighOffset]!
  }

  low(configuration: number): number {
    return this.rows.items[rowLength * configuration + hashLowOffset]!
  }

  messageCount(configuration: number): number {
    const { items } = this.rows
    return (
      items[rowLength * configuration + messagesEndOffset]! -
      items[rowLength * configuration + messagesStartOffset]!
    )
  }

  /** Returns the pending messages: in delivery order within FIFO links, otherwise in hash order. */
  getMessages(configuration: number): Int32Array {
    const { items } = this.rows
    return this.messagePool.items.subarray(
      items[rowLength * configuration + messagesStartOffset]!,
      items[rowLength * configuration + messagesEndOffset]!,
    )
  }

  /**
   * Interns a local state with these pending messages. Their order matters only within a FIFO link.
   */
  internWith(local: number, messages: Iterable<number> = []): number {
    this.scratchLength = 0
    for (const envelope of messages) this.insert(envelope)
    return this.intern(local)
  }

  /** Caches the configuration with one more pending message, and returns the entry's offset. */
  private cacheSend(before: number, envelope: number, hash: number): number {
    this.loadScratch(before, none)
    this.insert(envelope)
    const after = this.intern(this.getLocal(before))
    const high = (this.high(after) - this.high(before)) | 0
    const low = (this.low(after) - this.low(before)) | 0
    return this.sendCache.add(before + 1, envelope, hash, after, high, low)
  }

  /**
   * Adds a transition's messages to the other nodes' configurations, whose ids are in the encoded
   * global state `vector` at `start`. Adds the fingerprint change to `sum`, unless that is `null`.
   * @param isPrediction Leaves `vector` unchanged. No node may then receive two messages.
   */
  send(
    node: number,
    transition: number,
    vector: Int32Array,
    start: number,
    sum: { high: number; low: number } | null,
    isPrediction = false,
  ): void {
    const { sendCache } = this
    const { transitions } = this.local
    const { receivers } = this.local.envelopes
    const end = transitions.sendsEnd(transition)
    for (let offset = transitions.sendsFrom(transition); offset < end; offset++) {
      const envelope = transitions.sends.items[offset]!
      const to = receivers.items[envelope]!
      if (to === node) continue
      const before = vector[start + to]!
      const hash = (before + Math.imul(envelope, envelopeStride)) | 0
      let entry = sendCache.find(before + 1, envelope, hash)
      if (entry < 0) entry = this.cacheSend(before, envelope, hash)
      if (!isPrediction) vector[start + to] = sendCache.entries[entry + resultOffset]!
      if (sum === null) continue
      sum.high = (sum.high + sendCache.entries[entry + deltaHighOffset]!) | 0
      sum.low = (sum.low + sendCache.entries[entry + deltaLowOffset]!) | 0
    }
  }

  /**
   * Returns the configuration after removing a message and making a transition, either of which may
   * be `none`. Messages that the node sends to itself are added.
   */
  after(configuration: number, removed: number, transition: number): number {
    const { transitions, locals } = this.local
    const { receivers } = this.local.envelopes
    this.loadScratch(configuration, removed)
    if (transition === none) return this.intern(this.getLocal(configuration))
    const next = transitions.next(transition)
    const { node } = locals.values[next]!
    const end = transitions.sendsEnd(transition)
    for (let offset = transitions.sendsFrom(transition); offset < end; offset++) {
      const envelope = transitions.sends.items[offset]!
      if (receivers.items[envelope] !== node) continue
      // A set network redelivers messages forever, which must not grow the loopback queue without
      // bound.
      const mayRepeat = this.rules.isSet && next === this.getLocal(configuration)
      const copies = mayRepeat
        ? this.countCopies(configuration, envelope) - Number(removed === envelope)
        : 0
      if (copies < loopbackCopiesMax) this.insert(envelope)
      else this.hasSkippedLoopback = true
    }
    return this.intern(next, this.local.inputs.items[transition] !== tickInput)
  }

  private countCopies(configuration: number, envelope: number): number {
    return this.getMessages(configuration).filter((other) => other === envelope).length
  }

  /** Whether two messages are copies of each other, or are in the same FIFO link. */
  areCopiesOrSameQueue(envelope: number, other: number): boolean {
    const { links } = this.local.envelopes
    return (
      envelope === other ||
      (this.isInFifoQueue(envelope) && links.items[envelope] === links.items[other])
    )
  }

  /** Returns a message's primary sort key. */
  sortKey(envelope: number): number {
    const { envelopes } = this.local
    return this.isInFifoQueue(envelope)
      ? this.local.envelopes.links.items[envelope]!
      : envelopes.high.items[envelope]!
  }

  /**
   * Compares messages in canonical order. Returns 0 for copies of one message, and for messages in
   * the same FIFO link.
   */
  compare(envelope: number, other: number): number {
    const difference = this.sortKey(envelope) - this.sortKey(other)
    if (difference !== 0 || this.isInFifoQueue(envelope)) return difference
    // Order by hash, because ids depend on the order of exploration.
    const { items } = this.local.envelopes.low
    return items[envelope]! - items[other]!
  }

  /** Computes a configuration's hash from the given hashes of its parts. */
  computeHash(configuration: number, locals: Hashes, envelopes: Hashes): Hash64 {
    const messages = this.getMessages(configuration)
    return this.hash(this.getLocal(configuration), locals, envelopes, messages, messages.length)
  }

  private isInFifoQueue(envelope: number): boolean {
    return (
      this.rules.isOrdered ||
      this.local.envelopes.isOnConnection(envelope) ||
      this.local.envelopes.isLoopback(envelope)
    )
  }

  /**
   * Loads a configuration's messages into the scratch space, without the first copy of `removed`.
   */
  private loadScratch(configuration: number, removed: number): void {
    const { items } = this.rows
    const end = items[rowLength * configuration + messagesEndOffset]!
    this.makeRoom(this.messageCount(configuration))
    this.scratchLength = 0
    let mustRemove = removed !== none
    for (
      let offset = items[rowLength * configuration + messagesStartOffset]!;
      offset < end;
      offset++
    ) {
      const envelope = this.messagePool.items[offset]!
      if (mustRemove && envelope === removed) mustRemove = false
      else this.scratch[this.scratchLength++] = envelope
    }
  }

  private insert(envelope: number): void {
    this.makeRoom(this.scratchLength + 1)
    const { scratch } = this
    let offset = this.scratchLength
    while (offset > 0 && this.compare(scratch[offset - 1]!, envelope) > 0) offset--
    if (
      this.rules.isSet &&
      offset > 0 &&
      scratch[offset - 1] === envelope &&
      !this.local.envelopes.isLoopback(envelope)
    )
      return
    scratch.copyWithin(offset + 1, offset, this.scratchLength++)
    scratch[offset] = envelope
  }

  private makeRoom(length: number): void {
    if (length <= this.scratch.length) return
    const { scratch } = this
    this.scratch = new Int32Array(2 * length)
    this.scratch.set(scratch)
  }

  /** Interns a local state with the messages in the scratch space. */
  private intern(local: number, hasStepped = false): number {
    if (this.rules.hasConnections) {
      const remaining = this.local.removeLost(
        local,
        this.scratch.subarray(0, this.scratchLength),
        !hasStepped && !!this.rules.hasBacklogs,
      )
      this.scratch.set(remaining)
      this.scratchLength = remaining.length
    }
    const { high, low } = this.hash(
      local,
      this.local.locals,
      this.local.envelopes,
      this.scratch,
      this.scratchLength,
    )
    const mask = this.slots.length - 1
    for (let slot = low & mask; ; slot = (slot + 1) & mask) {
      const known = this.slots[slot]! - 1
      if (known >= 0 && this.matchesScratch(known, local)) return known
      if (known >= 0) continue
      this.slots[slot] = this.count + 1
      return this.add(local, high, low)
    }
  }

  private hash(
    local: number,
    locals: Hashes,
    envelopes: Hashes,
    messages: Int32Array,
    count: number,
  ): Hash64 {
    let high = locals.high.items[local]!
    let low = locals.low.items[local]!
    let position = 0
    for (let index = 0; index < count; index++) {
      const envelope = messages[index]!
      const messageHigh = envelopes.high.items[envelope]!
      const messageLow = envelopes.low.items[envelope]!
      position =
        index > 0 && this.areCopiesOrSameQueue(messages[index - 1]!, envelope) ? position + 1 : 0
      // A queued message is hashed with its position. The head of a loopback queue is not, because
      // stored checkpoints hold its plain hash.
      const queued = hashQueuedMessage(messageHigh, position)
      const isQueued =
        this.rules.isOrdered ||
        this.local.envelopes.isOnConnection(envelope) ||
        (position > 0 && this.isInFifoQueue(envelope))
      high += isQueued ? queued : messageHigh
      low += isQueued ? deriveLowHalf(messageLow ^ queued) : messageLow
    }
    return { high: high | 0, low: low | 0 }
  }

  private matchesScratch(configuration: number, local: number): boolean {
    if (
      this.getLocal(configuration) !== local ||
      this.messageCount(configuration) !== this.scratchLength
    )
      return false
    const from = this.rows.items[rowLength * configuration + messagesStartOffset]!
    for (let index = 0; index < this.scratchLength; index++)
      if (this.messagePool.items[from + index] !== this.scratch[index]) return false
    return true
  }

  private add(local: number, high: number, low: number): number {
    const { rows, messagePool } = this
    const offset = rows.length
    rows.length += rowLength
    rows.grow(rows.length)
    rows.items[offset + localStateOffset] = local
    rows.items[offset + localHashHighOffset] = this.local.locals.high.items[local]!
    rows.items[offset + localHashLowOffset] = this.local.locals.low.items[local]!
    rows.items[offset + hashHighOffset] = high
    rows.items[offset + hashLowOffset] = low
    rows.items[offset + messagesStartOffset] = messagePool.length
    for (let index = 0; index < this.scratchLength; index++) messagePool.push(this.scratch[index]!)
    rows.items[offset + messagesEndOffset] = messagePool.length
    this.count++
    if (2 * this.count > this.slots.length) this.grow()
    return this.count - 1
  }

  private grow(): void {
    const mask = 2 * this.slots.length - 1
    this.slots = new Int32Array(mask + 1)
    for (let configuration = 0; configuration < this.count; configuration++) {
      let slot = this.low(configuration) & mask
      while (this.slots[slot] !== 0) slot = (slot + 1) & mask
      this.slots[slot] = configuration + 1
    }
  }
}
