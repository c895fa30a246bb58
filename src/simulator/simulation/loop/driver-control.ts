import type { Fault } from '../../faults/fault.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { MessageDelays } from '../faults/message-delays.ts'
import { type EventList, entryKinds } from './event-list.ts'

/** The subset of `Observer` that is used here, declared to avoid an import cycle. */
interface Observer {
  addListener(listener: () => void): void
}

/** The subset of `PropertyChecker` that is used here. */
interface PropertyChecker {
  complete(): void
}

/**
 * The operations on a whole run that are open to a driver node, which runs the body of an inline
 * test. Because the driver is a node, the run is still a function of its scenario and its inputs.
 */
export class DriverControl {
  readonly instances: readonly NodeInstance[]
  readonly delays: MessageDelays
  private readonly eventList: EventList
  private readonly observer: Observer
  private readonly checker: PropertyChecker

  constructor(
    instances: readonly NodeInstance[],
    eventList: EventList,
    observer: Observer,
    checker: PropertyChecker,
    delays: MessageDelays,
  ) {
    this.delays = delays
    this.instances = instances
    this.eventList = eventList
    this.observer = observer
    this.checker = checker
  }

  /** Schedules a validated fault at the current time, after the events that are already due. */
  inject(fault: Fault): void {
    this.eventList.schedule(this.eventList.now, entryKinds.fault, -1, fault)
  }

  /** Calls `listener` whenever a node has handled an event, crashed or started. */
  onStateChange(listener: () => void): void {
    this.observer.addListener(listener)
  }

  /** Ends the run after the current event. It counts as complete, not as cut short. */
  complete(): void {
    this.checker.complete()
  }
}
