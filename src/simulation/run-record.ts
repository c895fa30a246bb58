import { cloneGraph } from '../data/clone.ts'
import { deepFreeze } from '../data/freeze.ts'
import { ValueHash } from '../data/value-hash.ts'
import { UsageError } from '../kernel/errors.ts'
import type { Micros } from '../kernel/time.ts'
import { TraceHash } from '../kernel/trace-hash.ts'
import type { Measures } from '../measures/series.ts'
import type { AnyMessage, NodeId } from '../node/context.ts'
import type { Host } from '../node/host.ts'
import { type EventKind, eventKinds, Journal, kindNumbers } from '../trace/journal.ts'
import type { MessageCare } from './changed-messages.ts'
import type { EventList } from './event-list.ts'
import { HistoryRecorder } from './history-recorder.ts'
import { Measuring } from './measuring.ts'
import { type MessageType, MessageTypes } from './message-types.ts'
import { type Pin, SentMessages } from './pinned-network.ts'
import { shownValue } from './shown-value.ts'
import { Counters, type LossReason, type Statistics } from './statistics.ts'
import type { Violation } from './violation.ts'

/** What is kept of a run besides its hash, its numbers and its history. */
export interface RecordOptions {
  readonly record?: boolean
  readonly freeze?: boolean
  readonly messages?: MessageCare
  readonly recordSent?: boolean
  readonly deepHash?: boolean | 'exact'
  readonly vitals?: Int32Array
}

const double = new DataView(new ArrayBuffer(8))

/** So many events at one instant are taken for a loop. */
const instantLimit = 1_000_000

/** Counts delivered messages (`arrived`) and records a periodic sample (`read`). */
interface GaugeSampler {
  arrived(from: number, to: number, message: AnyMessage): void
  read(): void
}

/** What is written down of a run as it happens: how many events, their hash, statistics, the clients' history, and the journal. */
export class RunRecord {
  /** How many events have been handled. */
  events = 0
  /** The journal's entry of the event being handled; −1 without a journal. */
  current = -1
  readonly counters = new Counters()
  readonly types = new MessageTypes()
  readonly history: HistoryRecorder
  /** The journal, if the run is recorded. */
  readonly journal: Journal | null
  readonly deepHash: boolean
  /** Whether something is done to messages as they are sent. */
  readonly caresForMessages: boolean
  private readonly messages: MessageCare
  /** Whether messages and operations are frozen, so that nobody changes them afterwards. */
  private readonly freezes: boolean
  private readonly hash = new TraceHash()
  private readonly values: ValueHash | null
  /** Every message that was sent, if they are written down. */
  readonly sent: SentMessages | null
  private readonly vitals: Int32Array | null
  private isWatched: boolean
  /** What reads queues and messages, if the scenario asks for it. */
  gauges: GaugeSampler | null = null
  /** What is measured; `null` until something is. */
  private measuring: Measuring | null = null
  private readonly nodes: readonly NodeId[]
  private readonly list: EventList
  /** The latest instant, µs, and how many events there have been before it. */
  private instant: Micros = -1
  private eventsBefore = 0

  constructor(list: EventList, nodes: readonly NodeId[], options: RecordOptions) {
    this.list = list
    this.journal = options.record ? new Journal(nodes) : null
    this.messages = options.messages ?? 'shared'
    this.freezes = options.freeze || this.messages === 'frozen'
    this.caresForMessages = this.freezes || this.messages === 'copied'
    this.history = new HistoryRecorder(this.freezes || options.record)
    this.sent = options.recordSent ? new SentMessages(nodes) : null
    this.values = options.deepHash ? new ValueHash(options.deepHash === 'exact') : null
    this.deepHash = this.values !== null
    this.vitals = options.vitals ?? null
    this.isWatched = this.journal !== null || this.vitals !== null
    this.nodes = nodes
  }

  /** Where more is written than what the run itself goes by. */
  get sinks(): readonly (object | null)[] {
    return [this.journal, this.sent, this.vitals, this.measuring]
  }

  /** Writes down that an event begins, at a node (by its index) or, −1, in the cluster as a whole. */
  begin(kind: number, node: number, peer: number, word: number, cause: number, detail: unknown): void {
    const { now } = this.list
    const before = this.events++
    this.hash.add(now, node, peer, word)
    if (this.isWatched === true) this.show(kind, node, peer, cause, detail)
    if (now !== this.instant) {
      this.instant = now
      this.eventsBefore = before
    } else if (before - this.eventsBefore >= instantLimit) this.failToAdvance(kind, node, detail)
  }

  /** Shows the event that begins to the journal and to other threads. */
  private show(kind: number, node: number, peer: number, cause: number, detail: unknown): void {
    if (this.vitals !== null) {
      this.vitals[0] = this.events
      this.vitals[1] = node
    }
    if (this.gauges !== null && kind === kindNumbers.deliver)
      this.gauges.arrived(peer, node, detail as AnyMessage)
    if (this.journal !== null)
      this.current = this.journal.write(kind, this.list.now, node, peer, cause, detail)
  }

  /** Takes data into the hash, where it is to cover more than the headers of events. */
  hashValue(value: unknown): void {
    if (this.values !== null) this.hash.addValueHash(this.values.of(value))
  }

  digest(): string {
    return this.hash.digest()
  }

  /** @param inFlight the type of each message that is still on its way. */
  statistics(inFlight: readonly MessageType[]): Statistics {
    return this.counters.statistics(this.types.all, inFlight)
  }

  /** What is sent instead of the n-th message of a type, where something is done to messages. */
  cared(message: AnyMessage, nth: number): AnyMessage {
    if (this.messages === 'copied') return cloneGraph(message).copy
    if (this.messages === 'frozen' || isFrozen(nth)) deepFreeze(message)
    return message
  }

  /** A message on its way, and what the network makes of it: how long each copy takes, µs. */
  transmitted(
    from: number,
    to: number,
    message: AnyMessage,
    arrivals: readonly Micros[],
    damage?: Pin['damage'],
  ): void {
    this.sent?.add(this.list.now, from, to, message, arrivals, damage)
  }

  lost(
    type: MessageType,
    reason: LossReason,
    from: number,
    to: number,
    message: unknown,
    cause = this.current,
  ): void {
    type.dropped++
    this.counters.dropped[reason]++
    this.enter('lost', to, from, { reason, message }, cause)
  }

  /** The second copy of a message. */
  duplicated(type: MessageType, from: number, to: number, message: AnyMessage): AnyMessage {
    type.duplicated++
    this.counters.duplicates++
    this.enter('duplicate', to, from, message)
    return this.messages === 'copied' ? cloneGraph(message).copy : message
  }

  held(from: number, to: number, message: unknown, cause: number): void {
    this.enter('held', to, from, message, cause)
  }

  /** Has all that reaches nodes shown to gauges, too. */
  watchWith(gauges: GaugeSampler): void {
    this.gauges = gauges
    this.isWatched = true
  }

  /** Writes down a value that was measured at a node; the hash covers it. */
  measure(node: number, name: string, value: number, unit: string): void {
    const { now } = this.list
    this.measuring ??= new Measuring(this.nodes)
    const named = this.measuring.add(now, node, name, value, unit)
    double.setFloat64(0, value)
    this.hash.add(now, node, named ^ double.getInt32(0), double.getInt32(4))
  }

  get measures(): Measures {
    return this.measuring?.measures() ?? {}
  }

  print(node: number, line: string): void {
    this.enter('note', node, -1, line)
  }

  note(node: number, label: string): void {
    this.counters.note(label)
    this.enter('note', node, -1, label)
  }

  invoke(host: Host, input: unknown): number {
    if (this.freezes) deepFreeze(input)
    this.enter('invoke', host.index, -1, input)
    return this.history.invoke(host.id, input, this.list.now)
  }

  returned(host: Host, operation: number, outcome: 'ok' | 'failed', output: unknown): void {
    if (this.freezes) deepFreeze(output)
    if (this.journal !== null) this.enter('return', host.index, -1, { operation, outcome, output })
    this.history.end(operation, outcome, output, this.list.now)
  }

  violated(node: number, violation: Violation): void {
    // What it says may take long to find out.
    if (this.journal === null) return
    const { property, message } = violation
    this.enter('violation', node, -1, { property, message })
  }

  private enter(kind: EventKind, node: number, peer: number, detail: unknown, cause = this.current): void {
    this.journal?.add(kind, this.list.now, node, peer, cause, detail)
  }

  private failToAdvance(kind: number, node: number, detail: unknown): never {
    throw new UsageError(
      `Expected time to advance, but ${instantLimit} events happened at ${this.list.now} µs, the last at ${this.nodes[node] ?? 'no node'} (${eventKinds[kind]} ${shownValue(detail)}); does a handler send or set a timer without delay each time it runs?`,
    )
  }
}

/** Whether the n-th message of a type is frozen: freezing costs more than delivering, and who errs errs again. */
function isFrozen(nth: number): boolean {
  return nth <= 4 || (nth & 63) === 0
}
