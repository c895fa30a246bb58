import type { Fault } from '../../faults/fault.ts'
import { type Micros, seconds } from '../../kernel/time.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import type { Call } from '../../trace/calls/call.ts'
import type { FaultLog } from '../faults/fault-log.ts'
import type { MessageDelays } from '../faults/message-delays.ts'
import type { ConditionMethod } from '../properties/violation.ts'
import type { Counters } from '../recording/statistics.ts'
import type { Plan } from '../scenario/plan.ts'
import type { SendListener } from '../transport/transmission.ts'

/** The error of a function that the driver evaluates between events. */
export interface ConditionFailure {
  readonly driver: NodeInstance
  readonly method: ConditionMethod
  readonly error: unknown
}

/**
 * Returns the failure with which the current event ends the run, if any.
 * @param isWithinEvent Set for a program's state that its runtime is about to overwrite.
 */
export type StateListener = (isWithinEvent?: true) => ConditionFailure | undefined

/**
 * The operations on a whole run that are open to a driver node, which runs the body of an inline
 * test. Because the driver is a node, the run is still a function of its scenario and its inputs.
 */
export interface DriverControl {
  readonly plan: Plan
  readonly instances: readonly NodeInstance[]
  readonly delays: MessageDelays
  readonly faultLog: FaultLog
  /** The calls so far; `undefined` unless the run lists them. */
  readonly calls: readonly Call[] | undefined
  readonly counters: Pick<Counters, 'faults' | 'duplicates' | 'dropped'>
  /** Schedules a validated fault at the current time, after the events that are already due. */
  inject(fault: Fault): void
  /** Lets no further fault begin. Returns the time in µs until the faults at calls have ended. */
  stopFaults(): Micros
  /** Schedules the end of all faults, as at `healAt`. */
  heal(): void
  /** Returns for how long a delay or a retransmission timeout still holds some message, in µs. */
  getHoldTime(): Micros
  /** See `CallFaults`; `null` if the run can have no faults at calls. */
  getCallFaults(): { readonly endsBy: Micros | null; readonly longestDuration: Micros } | null
  /** Calls `onTimer` at a time in µs, outside any node's event. */
  setTimer(at: Micros, onTimer: () => void): void
  /** Calls `listener` whenever a node has handled an event, crashed or started. */
  onStateChange(listener: StateListener): void
  /** Calls `listener` for each message that leaves a node, in place of any earlier listener. */
  onSend(listener: SendListener): void
  /**
   * Counts the run as complete, but lets it go on. Until the final checks, only an error of a
   * watched node is a violation.
   */
  continueForErrors(isWatched: (instance: NodeInstance) => boolean): void
  /** Ends the run after the current event. It counts as complete, not as cut short. */
  complete(): void
}

/** A driver's wait after healing, for restarted programs to listen and delayed data to arrive. */
export const settlingTime: Micros = seconds(2)
