import { sumBy } from '../../data/collections.ts'
import type { Delay, MessagePredicate } from '../../faults/delay.ts'
import type { Fault } from '../../faults/fault.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import { exposeContents } from '../../node/envelope.ts'
import type { CallPart } from '../../trace/calls/call.ts'
import { evaluateFilter } from '../filter.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { MessageType } from '../transport/message-types.ts'
import type { IndexedMessage } from '../transport/pinned-network.ts'

interface ActiveDelay {
  readonly id: number
  readonly fault: Delay
  readonly predicate: MessagePredicate | undefined
  /** How many messages it has delayed, by link and type. */
  readonly counts: Map<string, number>
}

/** A message that a fault at its call delays by `by` µs, or loses if that is `Infinity`. */
interface Mark extends Pick<IndexedMessage, 'message' | 'to'> {
  readonly by: Micros
}

/** A delayed message. It waits outside the network, so partitions do not affect it. */
export interface HeldMessage extends IndexedMessage {
  readonly type: MessageType
  /** The index, in the recorded trace, of the event that sent it. */
  readonly cause: number
}

/**
 * Applies the active `delay` faults to the messages that are sent. Such a fault delays matching
 * messages by `by` µs or, with `duplicate`, delivers an extra copy that much later.
 */
export class MessageDelays {
  /** Every fault that has begun, also if it has ended. */
  readonly begun: ActiveDelay[] = []
  /** When the last held message is released, in µs. */
  heldUntil: Micros = 0
  /** The requests in the packet that is being sent whose bodies a fault holds. */
  readonly heldBodies: CallPart[] = []
  private active: ActiveDelay[] = []
  private readonly marks: Mark[] = []
  private readonly held = new Set<HeldMessage>()
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly scenario: Scenario
  private readonly nodes: readonly NodeId[]

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    scenario: Scenario,
    nodes: readonly NodeId[],
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.scenario = scenario
    this.nodes = nodes
  }

  begin(id: number, fault: Delay): void {
    this.active.push({
      id,
      fault,
      predicate: findPredicate(this.scenario, fault),
      counts: new Map(),
    })
    this.begun.push(this.active.at(-1)!)
  }

  /** Delays one message that is being sent by `by` µs. `Infinity` loses it, if it is on a link. */
  mark(message: Mark['message'], to: number, by: Micros): void {
    const earlier = this.takeMark({ message, to })
    this.marks.push({ message, to, by: earlier + by })
    if (by !== Infinity) this.recorder.counters.countFault('delay')
  }

  /** Removes the mark of a message, and returns its delay; 0 if it has none. */
  takeMark({ message, to }: Omit<Mark, 'by'>): Micros {
    const { marks } = this
    for (let index = 0; index < marks.length; index++)
      if (marks[index]!.message === message && marks[index]!.to === to)
        return marks.splice(index, 1)[0]!.by
    return 0
  }

  end(id: number): void {
    this.active = this.active.filter((delay) => delay.id !== id)
  }

  /** Ends every delay fault, and returns whether there was one. Held messages stay held. */
  endAll(): boolean {
    return this.active.splice(0).length > 0
  }

  /**
   * Holds back a message due at `arrival`, or duplicates of it. Returns true if the original is
   * held.
   */
  intercept(arrival: Micros, type: MessageType, sent: IndexedMessage): boolean {
    const { from, to, message, call } = sent
    let delay = this.takeMark(sent)
    if (delay === Infinity) {
      this.recorder.recordLoss(type, 'loss', from, to, message)
      return true
    }
    if (this.active.length > 0)
      for (const { by, duplicate } of this.match(sent, true))
        if (duplicate) {
          const copy = this.recorder.recordDuplicate(type, from, to, message)
          this.hold(arrival, by, type, { from, to, message: copy, call })
        } else delay += by
    if (delay > 0) this.hold(arrival, delay, type, sent)
    return delay > 0
  }

  /** Whether a delay fault is active on a link for this type of message. */
  covers(sent: IndexedMessage): boolean {
    return this.active.some(({ fault }) => this.selects(fault, sent))
  }

  private selects(fault: Delay, { from, to, message }: IndexedMessage): boolean {
    return (
      (fault.message ?? message.type) === message.type &&
      fault.from?.includes(this.nodes[from]!) !== false &&
      fault.to?.includes(this.nodes[to]!) !== false
    )
  }

  /** The arrival time of a message on a connection, which would otherwise arrive at `arrival`. */
  postpone(arrival: Micros, sent: IndexedMessage): Micros {
    return this.capAtHeal(arrival, this.takeMark(sent) + sumDelays(this.match(sent, false)))
  }

  /** Delivers a held message that is now due. */
  release(held: HeldMessage): void {
    const { from, to, message, call, type, cause } = held
    this.held.delete(held)
    this.eventList.add(
      this.eventList.now,
      entryKinds.deliver,
      to,
      from,
      call,
      cause,
      message,
      type.number,
    )
  }

  /** The type of each message that is still held. */
  listInFlightTypes(): MessageType[] {
    return [...this.held].map(({ type }) => type)
  }

  private hold(arrival: Micros, delay: Micros, type: MessageType, sent: IndexedMessage): void {
    const { from, to, message, call } = sent
    const held = { from, to, message, call, type, cause: this.recorder.currentEntry }
    this.held.add(held)
    this.recorder.recordHold(from, to, message, held.cause)
    const release = this.capAtHeal(arrival, delay)
    this.heldUntil = Math.max(this.heldUntil, release)
    this.eventList.schedule(release, entryKinds.releaseHeldMessage, -1, held)
  }

  /**
   * Adds the delay, capped at `healAt`, the time at which all faults end. No fault may outlast it,
   * because liveness properties are measured from then.
   */
  capAtHeal(arrival: Micros, delay: Micros): Micros {
    return Math.max(arrival, Math.min(arrival + delay, this.scenario.healAt ?? Infinity))
  }

  /** Returns the faults that apply to a message, and increments their counts. */
  private match(sent: IndexedMessage, canDuplicate: boolean): Delay[] {
    const { from, to, message } = sent
    if (from === to) return []
    const matching = this.active.filter(({ fault, predicate, counts }) => {
      if (fault.duplicate && !canDuplicate) return false
      if (!this.selects(fault, sent)) return false
      const key = `${from} ${to} ${message.type}`
      const count = counts.get(key) ?? 0
      if (count === fault.count || (predicate && !evaluate(predicate, message))) return false
      // Reports count the fault only once it has had an effect.
      if (counts.size === 0) this.recorder.counters.countFault('delay')
      this.recorder.counters.matched.add(predicate)
      counts.set(key, count + 1)
      if (!fault.duplicate) this.recorder.hits?.onHit(message, to, fault)
      return true
    })
    return matching.map(({ fault }) => fault)
  }
}

/**
 * Returns the fault's message filter, `where`. In a plan (a run's inputs, as JSON) it is the index
 * of the scenario's fault that has the function.
 * @throws UsageError if the fault refers to a predicate that the scenario does not have.
 */
function findPredicate(
  { faults, title }: Scenario,
  { where }: Delay,
): MessagePredicate | undefined {
  if (typeof where !== 'number') return where
  const listed = (faults[where] as { fault?: Fault } | undefined)?.fault
  if (listed?.type === 'delay' && typeof listed.where === 'function') return listed.where
  throw new UsageError(
    `The plan refers to delayMessages({ where }) in faults[${where}] of the scenario '${title}', which has no such fault there. Has the scenario changed since the plan was saved?`,
  )
}

function evaluate(predicate: MessagePredicate, message: IndexedMessage['message']): boolean {
  try {
    return evaluateFilter('where', () =>
      predicate(exposeContents(message) as Parameters<MessagePredicate>[0]),
    )
  } catch (error) {
    throw new UsageError(
      `delayMessages({ where }) threw ${String(error)} for a message of type '${message.type}'. Add { type } to choose the type first.`,
      { cause: error },
    )
  }
}

function sumDelays(faults: readonly Delay[]): Micros {
  return sumBy(faults, ({ by }) => by)
}
