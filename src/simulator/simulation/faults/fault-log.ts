// The faults that a run of an inline test has injected, and the failures that the test accepts
// because of them. A run decides that itself, so searches, shrinking and replays all see a pass.

import type { CallAction, CallPhase, Fault, FaultType } from '../../faults/fault-types.ts'
import { isRecovery } from '../../faults/recovery.ts'
import type { CallFaultKind } from '../../faults/service-faults.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Call } from '../../trace/calls/call.ts'
import type { Violation } from '../properties/violation.ts'

/** A request or reply. */
export interface CallPoint extends Pick<Call, 'from' | 'to' | 'name'> {
  readonly phase: CallPhase
}

export interface LoggedFault {
  /** As the plan has it. */
  readonly fault: Fault
  /** When it began, in µs. */
  readonly at: Micros
  readonly kind: CallFaultKind | FaultType
  /** Absent unless it affects one whole node. */
  readonly node: string | undefined
  /** Absent for a fault that is placed at a time. */
  readonly call: CallPoint | undefined
}

export interface AcceptedFailure {
  readonly name: string
  /** Those of the test's selectors that matched, as text. */
  readonly selectors: readonly string[]
  /** All of them. */
  readonly declaredSelectors: readonly string[]
  readonly faults: readonly Fault[]
  /** The violated property, if the failure has ended the run. */
  readonly property?: string
}

export class FaultLog {
  readonly entries: LoggedFault[] = []
  /** By name and selectors, because a check may run many times. */
  readonly accepted = new Map<string, AcceptedFailure>()
  /** Each returns whether it has accepted the violation. */
  readonly violationFilters: ((violation: Violation) => boolean)[] = []

  add(fault: Fault, at: Micros, call?: CallPoint): void {
    if (isRecovery(fault)) return
    const action = fault.type === 'call' ? fault.action : fault
    this.entries.push({
      fault,
      at,
      kind: getFaultKind(action),
      node: findAffectedNode(action),
      call,
    })
  }

  omitAccepted(violations: readonly Violation[]): Violation[] {
    return violations.filter((each) => !this.violationFilters.some((accept) => accept(each)))
  }
}

/** Whether a run has passed only because the violation that ended it was accepted. */
export function hasAcceptedViolation(accepted: readonly AcceptedFailure[] = []): boolean {
  return accepted.some(({ property }) => property !== undefined)
}

export function findAffectedNode(action: CallAction): string | undefined {
  if (action.type === 'partition' && action.cut.shape === 'isolate') return action.cut.node
  return 'node' in action ? action.node : undefined
}

/** Returns the kind of `serviceFaults()` that has this effect, or else the fault's type. */
export function getFaultKind(action: CallAction): LoggedFault['kind'] {
  if (action.type === 'hold') return 'delay'
  if (action.type === 'answer') return 'error-reply'
  if (action.type === 'database') return action.fault
  if (action.type !== 'disconnect') return action.type
  if (action.how === 'reset') return 'drop'
  return action.how === 'silence' && action.lasts === undefined ? 'half-open' : action.how
}
