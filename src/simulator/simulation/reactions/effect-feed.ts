/**
 * Passes the nodes' outputs and sent messages to their readers: the trace, properties, fault
 * triggers and scripts. A run without readers has no feed.
 *
 * An effect is held until its handler has ended and the handler's persistent writes are durable,
 * and is dropped if the node crashes before that. Readers therefore never see an effect that
 * depends on state that a crash could still lose. The feed schedules no events and adds nothing to
 * the trace hash.
 */

import { clone } from '../../data/clone.ts'
import type { Bytes } from '../../kernel/bytes.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AnyMessage, NodeId } from '../../node/context.ts'
import type { NodeSpec } from '../../node/definition.ts'
import type { AnyRecord, Output, Send, SendWithOrigin } from '../../node/effects.ts'
import { exposeContents } from '../../node/envelope.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { getRunningPart } from '../../node/parts/task-queue.ts'
import { getMessageSize } from '../../node/sizes.ts'
import type { EventList } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { OutgoingMessage } from '../transport/outgoing-message.ts'

export type Departure = Pick<OutgoingMessage, 'type' | 'departsAt'>

/** A consumer of the feed. */
export interface EffectReader {
  onOutput(output: Output): void
  onSend(send: Send, departure: Departure): void
}

/** The part of an `Interceptor` that the feed uses, declared here to avoid an import cycle. */
interface Suppressor {
  /** True while a replay omits the current event, to test whether a failure depends on it. */
  isSuppressing?(): boolean
}

/** An effect that has not been released yet. */
interface HeldEffect {
  readonly instance: NodeInstance
  readonly incarnation: number
  /** The index, in the recorded trace, of the event that produced it. */
  readonly cause: number
  /** The output's value, or the message. */
  readonly record: AnyMessage
  /** The recipient of a message; `null` for an output. */
  readonly to: NodeId | null
  /** A request's id, its negation for the reply, or 0. */
  readonly call: number
  /** The nested protocol that produced it; `''` for the node. */
  readonly part: string
  /** When its handler's writes are durable, in µs; −1 if there are none to wait for. */
  durableAt: Micros
  /** Until when its node was busy as it produced it, in µs. */
  readonly busyUntil: Micros
}

export class EffectFeed {
  readonly readers: EffectReader[] = []
  private held: HeldEffect[] = []
  private readonly latestOutputs = new Map<string, Output>()
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly interceptor: Suppressor | null

  constructor(eventList: EventList, recorder: RunRecorder, interceptor: Suppressor | null) {
    this.eventList = eventList
    this.recorder = recorder
    this.interceptor = interceptor
  }

  /** Returns the most recently released output of a type. */
  getLatest(type: string): Output | undefined {
    return this.latestOutputs.get(type)
  }

  holdOutput(instance: NodeInstance, value: AnyMessage, part: string): void {
    // Copied, because an output often refers to state that the node goes on to change.
    this.hold(instance, clone(value), null, 0, part)
  }

  /** Queues the report of a sent message until {@link release}. Delivery is not affected. */
  holdSend(instance: NodeInstance, to: NodeId, message: AnyMessage, call: number): void {
    this.hold(instance, message, to, call, getRunningPart())
  }

  /** Keeps the effects of the handler that just ended until its writes are durable. */
  holdUntilDurable(instance: NodeInstance): void {
    for (const effect of this.held)
      if (effect.instance === instance && effect.durableAt < 0)
        effect.durableAt = instance.busyUntil
  }

  /** Releases a node's effects that are due, and drops those from before a crash. */
  release(instance: NodeInstance): void {
    const { held, recorder } = this
    if (held.length === 0) return
    this.held = []
    const { currentEntry } = recorder
    for (const effect of held) {
      if (effect.incarnation !== effect.instance.incarnation) continue
      if (effect.instance !== instance || effect.durableAt > this.eventList.now) {
        this.held.push(effect)
        continue
      }
      const { record, to, call, part, cause } = effect
      recorder.currentEntry = cause
      if (to === null) this.publishOutput(instance, record, part)
      else this.publishSend(instance, to, record, call, part, getReleaseTime(effect))
    }
    recorder.currentEntry = currentEntry
  }

  publishOutput(
    { id: node, index, incarnation }: NodeInstance,
    value: AnyMessage,
    part: string,
  ): void {
    const output = { node, at: this.eventList.now, incarnation, part, value: value as AnyRecord }
    this.recorder.recordOutput(index, output)
    this.latestOutputs.set(value.type, output)
    for (const reader of this.readers) reader.onOutput(output)
  }

  publishSend(
    instance: NodeInstance,
    to: NodeId,
    message: AnyMessage,
    call: number,
    part = '',
    releasedAt: Micros = 0,
  ): void {
    const send = new LazySizeSend(
      instance,
      to,
      this.eventList.now,
      message as AnyRecord,
      call,
      part,
    )
    const departure = { type: message.type, departsAt: Math.max(send.at, releasedAt) }
    for (const reader of this.readers) reader.onSend(send, departure)
  }

  private hold(
    instance: NodeInstance,
    record: AnyMessage,
    to: NodeId | null,
    call: number,
    part: string,
  ): void {
    if (this.interceptor?.isSuppressing?.()) return
    const { incarnation, busyUntil } = instance
    const cause = this.recorder.currentEntry
    this.held.push({
      instance,
      incarnation,
      cause,
      record,
      to,
      call,
      part,
      durableAt: -1,
      busyUntil,
    })
  }
}

/** Returns until when `Departures` holds a message whose handler has ended, in µs. */
function getReleaseTime({ instance, durableAt, busyUntil }: HeldEffect): Micros {
  if (durableAt >= 0) return durableAt
  // A node whose writes take time or can fail sends nothing before the end of its handler.
  return instance.durableSnapshot === null ? busyUntil : instance.busyUntil
}

/** Measures the message only if a reader asks, since that costs more than delivering it. */
class LazySizeSend implements SendWithOrigin {
  readonly from: NodeId
  readonly to: NodeId
  readonly at: Micros
  readonly incarnation: number
  readonly message: AnyRecord
  readonly call: number
  readonly part: string
  private readonly spec: NodeSpec
  private readonly sent: AnyRecord

  constructor(
    sender: NodeInstance,
    to: NodeId,
    at: Micros,
    message: AnyRecord,
    call: number,
    part: string,
  ) {
    this.from = sender.id
    this.to = to
    this.at = at
    this.incarnation = sender.incarnation
    this.message = exposeContents(message)
    this.sent = message
    this.call = call
    this.part = part
    this.spec = sender.spec
  }

  get bytes(): Bytes {
    return getMessageSize(this.spec, this.sent)
  }
}
