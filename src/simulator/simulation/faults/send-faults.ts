// The fault of a trigger's `onSend` begins only once the message has left. When a busy sender
// releases the message is known in advance, but not how long it then waits for bandwidth or for a
// handshake. So a fault that is due too early waits here, and is scheduled again.

import type { Fault } from '../../faults/fault.ts'
import type { Micros } from '../../kernel/time.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { OutgoingMessage } from '../transport/outgoing-message.ts'
import type { Transmission } from '../transport/transmission.ts'

/** The payload of a `fault` entry that must follow a message. */
export interface SendFault {
  readonly follows: OutgoingMessage
  /** Its entry in the run's list of triggered faults. `at` is `Infinity` until it begins. */
  readonly timed: { at: Micros; readonly fault: Fault }
}

export class SendFaults {
  private readonly waiting: SendFault[] = []
  private readonly eventList: EventList
  private readonly transmission: Transmission

  constructor(eventList: EventList, transmission: Transmission) {
    this.eventList = eventList
    this.transmission = transmission
  }

  /** Returns the fault if it may begin now. Otherwise holds it, and returns `null`. */
  admit(due: SendFault): Fault | null {
    if (this.transmission.isQueued(due.follows)) {
      this.waiting.push(due)
      return null
    }
    due.timed.at = this.eventList.now
    return due.timed.fault
  }

  /** Called after each event in which a queued message may have left or been lost. */
  release(): void {
    const { waiting, eventList } = this
    if (waiting.length === 0) return
    for (const held of waiting.splice(0))
      if (this.transmission.isQueued(held.follows)) waiting.push(held)
      else eventList.schedule(eventList.now, entryKinds.fault, -1, held)
  }
}
