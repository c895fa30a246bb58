import type { Micros } from '../kernel/time.ts'
import type { TearPoint } from '../storage/torn-write.ts'
import type { CallAction, CallFault, CallPhase, Fault, TimedFault } from './fault.ts'
import { getActionTraits, messageActions } from './message-actions.ts'
import { defaultGrace } from './operational-faults.ts'
import { getDuration } from './traits.ts'

/** Returns the entry of a plan that ties an action to a call, `after` µs from its sending. */
export function atCall(
  { from, to, name, nth }: Pick<CallFault, 'from' | 'to' | 'name' | 'nth'>,
  phase: CallPhase,
  action: CallAction,
  after: Micros = 0,
): TimedFault & { readonly fault: CallFault } {
  return {
    at: 0,
    fault: { type: 'call', from, to, name, nth, phase, ...(after > 0 && { after }), action },
  }
}

/** How a plan's text names each point of a torn write. */
export const tearPhrases: Readonly<Record<TearPoint, string>> = {
  middle: 'in the middle of',
  'last-byte': 'before the last byte of',
  'first-byte': 'after the first byte of',
}

/** Returns the entry of a plan for a kill or crash right before a disk change, or one that tears it. */
export function atDiskChange(
  change: Pick<CallFault, 'from' | 'to' | 'name' | 'nth'>,
  action: CallAction,
  tears?: TearPoint,
): ReturnType<typeof atCall> {
  const { at, fault } = atCall(change, 'request', action)
  return { at, fault: tears ? { ...fault, tears } : { ...fault, before: true } }
}

/** Whether an action is an ordinary fault, and not something that happens to the message itself. */
export function isFaultAction(action: CallAction): action is Fault {
  return !Object.hasOwn(messageActions, action.type)
}

/** Whether a fault names one change that a program makes to its files. */
export function isAtDiskChange({ from, to, name }: CallFault): boolean {
  return from === to && name.startsWith('disk ')
}

/** Whether a fault delays the body of a request, and not its headers. */
export function holdsBody(fault: Fault | null | undefined): boolean {
  return fault?.type === 'call' && fault.action.type === 'hold' && fault.action.bodyOnly === true
}

/** For how long an action has an effect, in µs; 0 if it has no duration. */
export function getActionDuration(action: CallAction): Micros {
  if (isFaultAction(action)) return getDuration(action) ?? 0
  return getActionTraits(action).getDuration(action)
}

/** The longest time in µs from the start of an action to its end. */
export function getActionSpan(action: CallAction): Micros {
  return getActionDuration(action) + (action.type === 'deploy' ? (action.grace ?? defaultGrace) : 0)
}

/** Whether an action affects a whole node, as opposed to one message or connection. */
export function isNodeAction(action: CallAction): boolean {
  return 'node' in action || action.type === 'partition'
}
