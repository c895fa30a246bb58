import { cloneGraph } from '../../simulator/data/clone.ts'
import { appendTo, getOrCreate } from '../../simulator/data/collections.ts'
import { escapeControlCharacters } from '../../simulator/data/format.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage, Delay } from '../../simulator/node/context.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import type { WorkItem } from '../../simulator/node/node-environment.ts'
import type { FaultHits } from '../../simulator/simulation/calls/fault-hits.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { fsyncTimer, PinnedTimers } from '../../simulator/simulation/scenario/timer-pins.ts'
import type { Call, CallPart } from '../../simulator/trace/calls/call.ts'
import { isControlPacket } from '../../simulator/trace/http2-text.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'

/** A message that an event sent. */
export interface Send {
  /** The index of the sending event in the journal (the run's event log). */
  readonly step: number
  readonly at: Micros
  readonly from: string
  /** `null` for a message over a connection. */
  readonly to: string | null
  /** The message as it was when it was sent. */
  readonly message: AnyMessage
  /** The id of a request that expects a reply, its negation for the reply, and otherwise 0. */
  readonly call: number
  /** The location of the real code that sent it. */
  readonly source?: string | null | undefined
  /** The fault that lost, delayed or cut it. Set when the run is over. */
  hitBy?: Fault
  /** The entry of the plan that fixes its arrival, such as `pin#1`. Set when the run is over. */
  pin?: string
  /** With `hitBy` or `pin`: the node that it is for, even on a connection. */
  recipient?: string
}

/** One call of `ctx.after`. */
export interface TimerSetting {
  /** The journal index of the event that set the timer. */
  readonly step: number
  /** The timer's name, followed by its key if it has one. */
  readonly label: string
  /** When it was set. */
  readonly at: Micros
  readonly delay: Micros
  /** Whether the plan gave it a delay that the node did not allow. */
  readonly isOutOfRange: boolean
  /** The setting that it replaced, if the timer was pending. */
  readonly replaces: TimerSetting | undefined
  /** The journal index of its timeout, if it fired. */
  firedIn?: number
  /** What a generator node was waiting for when it fired, such as `call to n1`, unless it slept. */
  wait?: string | undefined
}

/** What an event did that the journal does not record. */
export interface Effects {
  readonly sends: Send[]
  readonly timersSet: TimerSetting[]
  readonly timersCancelled: string[]
  /** The jobs that it gave to `ctx.work`, and those that a crash ended. */
  readonly workStarted: WorkItem[]
  readonly workLost: WorkItem[]
  /** The message that a delivery leaves in a generator's mailbox, or those that a crash discards. */
  readonly unread: Pick<Send, 'from' | 'message'>[]
  /** Set if a generator discards the reply to a call that it made before it restarted. */
  isStaleReply?: true
  /** For a timeout: the call that set the timer. */
  timerFired?: TimerSetting | undefined
}

/** Records the messages that each event of a run sends, and the timers that it sets and cancels. */
export class EffectRecorder {
  private readonly findCurrentEvent: (node: string) => TraceEvent
  private readonly effects = new Map<number, Effects>()
  /** By the object that travels through the network. */
  private readonly sends = new Map<unknown, Send[]>()
  private readonly timerSettings = new Map<string, TimerSetting[]>()
  /** Each node's timers after its latest event. */
  private readonly pendingTimers = new Map<string, ReadonlyMap<string, Micros>>()
  /** Each node's generator after its latest event. A crash replaces it. */
  private readonly generators = new Map<string, NodeInstance['generator']>()
  /** The incarnation that made each call, by its node and id. */
  private readonly callers = new Map<string, number>()
  /** The timer delays that the plan fixes. */
  private readonly pinnedTimers: PinnedTimers

  constructor(
    plan: Plan,
    nodes: readonly string[],
    /** Returns the event that a node is handling. */
    findCurrentEvent: (node: string) => TraceEvent,
  ) {
    this.findCurrentEvent = findCurrentEvent
    this.pinnedTimers = new PinnedTimers(plan.timers ?? [], nodes)
  }

  getEffects(index: number): Effects {
    return getOrCreate(this.effects, index, () => ({
      sends: [],
      timersSet: [],
      timersCancelled: [],
      workStarted: [],
      workLost: [],
      unread: [],
    }))
  }

  findSend(message: unknown, from: string | null, to: string | null): Send | undefined {
    return this.sends.get(message)?.findLast((send) => send.from === from && (send.to ?? to) === to)
  }

  listTimerSettings(node: string, timer: string, key: string): readonly TimerSetting[] {
    return this.timerSettings.get(`${node} ${formatTimerLabel(timer, key)}`) ?? []
  }

  /** @param message The object that travels through the network. */
  recordSend(
    sender: NodeInstance,
    to: number,
    message: AnyMessage,
    call: number,
    source: Send['source'],
  ): Send {
    const send = {
      step: this.findCurrentEvent(sender.id).index,
      at: sender.environment.now,
      from: sender.id,
      to: sender.environment.nodes[to] ?? null,
      message: cloneGraph(message).copy,
      call,
      source,
    }
    this.getEffects(send.step).sends.push(send)
    appendTo(this.sends, message, send)
    if (call > 0) this.callers.set(`${sender.id} ${call}`, sender.incarnation)
    return send
  }

  /** Copies to each message the fault that the engine recorded for its request or reply. */
  recordHits(calls: readonly Call[], hits: FaultHits): void {
    // These packets of HTTP/2 belong to no call.
    for (const [message, sends] of this.sends) {
      const hitBy = isControlPacket(message as AnyMessage) ? hits.findHit(message) : null
      if (hitBy !== null) for (const send of sends) send.hitBy = hitBy
    }
    const record = (part: CallPart | null, from: string, to: string) => {
      const send = part && this.findSend(part.message, from, to)
      if (!send || part.hitBy === null) return
      send.hitBy = part.hitBy
      send.recipient = to
    }
    for (const { from, to, request, reply } of calls) {
      record(request, from, to)
      record(reply, to, from)
    }
  }

  /** Records which timer a timeout event is for. Call it before the handler runs. */
  recordTimeout({ id, timers, generator }: NodeInstance, { index, detail }: TraceEvent): void {
    const setting = this.listTimerSettings(id, String(detail), timers.getKey(timers.firingId)).at(
      -1,
    )
    this.getEffects(index).timerFired = setting
    if (setting === undefined) return
    setting.firedIn = index
    const callee = this.getEffects(setting.step).sends.at(-1)?.to ?? 'a connection'
    const waits = { answer: `call to ${callee}`, answers: 'gather', receive: 'receive' }
    setting.wait = waits[generator?.waitType as keyof typeof waits]
  }

  /**
   * Records the timers that an event cancelled or, in a crash, lost.
   * @param isConsecutive Whether this was also called after the node's previous event.
   */
  recordCancellations(instance: NodeInstance, index: number, isConsecutive: boolean): void {
    if (!isConsecutive) this.pendingTimers.delete(instance.id)
    const { timersCancelled, timerFired } = this.getEffects(index)
    const remaining = listPendingTimers(instance)
    for (const label of this.pendingTimers.get(instance.id)?.keys() ?? [])
      if (!remaining.has(label) && label !== timerFired?.label) timersCancelled.push(label)
    this.pendingTimers.set(instance.id, remaining)
  }

  /** Call it after each event of a node. */
  recordMailbox(
    { id, generator, incarnation }: NodeInstance,
    { index, kind, peer, detail }: TraceEvent,
  ): void {
    const mailbox = this.generators.get(id)?.unread ?? []
    const { unread } = this.getEffects(index)
    if (kind === 'crash') for (const each of mailbox) unread.push(each)
    if (kind === 'deliver' && mailbox.at(-1)?.message === detail) unread.push(mailbox.at(-1)!)
    const call = kind === 'deliver' && generator ? (this.findSend(detail, peer, id)?.call ?? 0) : 0
    if (call < 0 && (this.callers.get(`${id} ${-call}`) ?? incarnation) < incarnation)
      this.getEffects(index).isStaleReply = true
    this.generators.set(id, kind === 'crash' ? null : generator)
  }

  /** Called whenever a node sets a timer. Returns the delay to use, in µs. */
  next(node: string, timer: string, key: string, delay: Micros, range: Delay): Micros {
    const pinnedDelay = this.pinnedTimers.next(node, timer, key, delay, range)
    const [min, max] = typeof range === 'number' ? [range, range] : range
    const isOutOfRange = pinnedDelay !== delay && (pinnedDelay < min || pinnedDelay > max)
    this.recordTimer(node, formatTimerLabel(timer, key), pinnedDelay, isOutOfRange)
    return pinnedDelay
  }

  /** Called whenever a node starts an fsync. Returns its duration in µs, if the plan fixes it. */
  sync(node: string, file: string): Micros | null {
    const duration = this.pinnedTimers.sync(node, file)
    this.recordTimer(node, formatTimerLabel(fsyncTimer, file), duration ?? 0)
    return duration
  }

  private recordTimer(node: string, label: string, delay: Micros, isOutOfRange = false): void {
    const { index, at } = this.findCurrentEvent(node)
    const wasPending =
      this.pendingTimers.get(node)?.has(label) && this.getEffects(index).timerFired?.label !== label
    const earlier = wasPending ? this.timerSettings.get(`${node} ${label}`) : undefined
    const replaces = earlier?.findLast(({ step }) => step !== index)
    const setting = { step: index, label, at, delay, isOutOfRange, replaces }
    this.getEffects(index).timersSet.push(setting)
    appendTo(this.timerSettings, `${node} ${label}`, setting)
  }
}

/** Returns the time that each of a node's timers has left, in µs, by its label. */
export function listPendingTimers({ timers, localNow }: NodeInstance): Map<string, Micros> {
  return new Map(
    timers
      .listArmed()
      .map(({ id, deadline }) => [
        formatTimerLabel(timers.getName(id), timers.getKey(id)),
        deadline - localNow,
      ]),
  )
}

/** Returns the message that an event concerns, if it concerns one. */
export function getMessage({ kind, detail }: TraceEvent): AnyMessage | undefined {
  if (kind === 'lost') return (detail as { message: AnyMessage }).message
  return ['deliver', 'corrupted', 'held', 'duplicate'].includes(kind)
    ? (detail as AnyMessage)
    : undefined
}

export function formatTimerLabel(timer: string, key: string): string {
  // The key of a nested protocol's timer starts with the id of its instance, which may be empty.
  return escapeControlCharacters(`${timer} ${key.trimStart()}`.trimEnd())
}
