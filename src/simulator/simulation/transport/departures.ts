import type { AnyMessage } from '../../node/context.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { MessageType } from './message-types.ts'
import type { Transmission } from './transmission.ts'

/** A message that is held until its sender's writes are durable. */
interface Departure {
  readonly to: number
  readonly type: MessageType
  readonly message: AnyMessage
  /** A request's id, its negation for the reply, or 0. */
  readonly call: number
  /** The index, in the recorded trace, of the event that sent it. */
  readonly cause: number
}

/**
 * Delays outgoing messages until the sender's writes are durable and the sender is no longer busy.
 */
export class Departures {
  /** The current handler's messages, held until its writes have been issued. */
  private readonly outbox: Departure[] = []
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly transmission: Transmission

  constructor(eventList: EventList, recorder: RunRecorder, transmission: Transmission) {
    this.eventList = eventList
    this.recorder = recorder
    this.transmission = transmission
  }

  /** Sends a message when the sender's storage is done. */
  sendLater(
    from: NodeInstance,
    to: number,
    type: MessageType,
    message: AnyMessage,
    call: number,
  ): void {
    const departure: Departure = { to, type, message, call, cause: this.recorder.currentEntry }
    // There is no snapshot if persisting is instant and cannot fail.
    if (from.durableSnapshot === null) this.depart(from, departure)
    else this.outbox.push(departure)
  }

  /** Sends the outbox as soon as the sender is no longer busy. */
  releaseOutbox(from: NodeInstance): void {
    for (const departure of this.outbox.splice(0)) this.depart(from, departure)
  }

  /** Drops the outbox because the sender has crashed. */
  discardOutbox(from: NodeInstance): void {
    for (const departure of this.outbox.splice(0)) this.discard(from, departure)
  }

  /**
   * Transmits a delayed message, or drops it if the sender has crashed meanwhile. The payload may
   * instead be a callback of `runWhenFree`.
   */
  completeDeparture(
    from: NodeInstance,
    payload: unknown,
    isSameIncarnation: boolean,
    cause: number,
  ): void {
    const departure = payload as Departure
    this.recorder.currentEntry = cause
    if (typeof payload === 'function') payload(isSameIncarnation)
    else if (!isSameIncarnation) this.discard(from, departure)
    else
      this.transmission.transmit(
        from.index,
        departure.to,
        departure.type,
        departure.message,
        departure.call,
      )
  }

  /** Lists the type of each message that has not yet left its sender. */
  listInFlightTypes(): MessageType[] {
    const { eventList } = this
    const types: MessageType[] = []
    for (const entry of eventList.listLive())
      if (eventList.getKind(entry) === entryKinds.depart)
        types.push((eventList.getPayload(entry) as Departure).type)
    // A callback has no type.
    return types.filter(Boolean)
  }

  private depart(from: NodeInstance, departure: Departure): void {
    const { to, type, message, call, cause } = departure
    if (from.busyUntil <= this.eventList.now)
      this.transmission.transmit(from.index, to, type, message, call)
    else
      this.eventList.schedule(
        from.busyUntil,
        entryKinds.depart,
        from.index,
        departure,
        from.incarnation,
        cause,
      )
  }

  private discard(from: NodeInstance, { to, type, message, cause }: Departure): void {
    this.recorder.recordLoss(
      type,
      'crashed before sending',
      from.index,
      // `to` may be a connection address. This releases it and returns the recipient's node index.
      this.transmission.discard(to),
      message,
      cause,
    )
  }
}
