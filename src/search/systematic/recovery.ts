import { getActionDuration } from '../../simulator/faults/call-fault.ts'
import type { CallFault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'
import { getLayer, hasSucceeded, identifyLink } from './call-sites.ts'

interface Recovery {
  /** The first call that succeeds once the fault has ended. It is often a retry. */
  readonly firstSuccess: Call
  /** The calls that begin after that one has ended, which excludes a backlog that is sent with it. */
  readonly laterCalls: readonly Call[]
}

/**
 * Finds where a link works again after a fault at one of the application's own calls. Calls with the
 * name of the failed one are preferred, since others may only restore the session.
 * @param calls Those of the run with that fault.
 */
export function findRecovery(
  { fault, at }: { readonly fault: CallFault; readonly at: Micros },
  calls: readonly Call[],
): Recovery | null {
  const link = identifyLink(fault)
  const onLink = calls.filter((call) => getLayer(call) === 0 && identifyLink(call) === link)
  const ofName = onLink.filter(({ name }) => name === fault.name)
  if (ofName.length === 0) return null
  const selectCalls = (isLater: (call: Call) => boolean) =>
    (ofName.some(isLater) ? ofName : onLink).filter(isLater)
  const faultEnd = at + getActionDuration(fault.action)
  const firstSuccess = selectCalls((call) => isAfterFault(call, faultEnd)).find(hasSucceeded)
  if (firstSuccess === undefined) return null
  const { reply } = firstSuccess
  const laterCalls = selectCalls(({ request }) =>
    reply ? request.sequence > reply.sequence : request.at > firstSuccess.request.at,
  )
  return { firstSuccess, laterCalls }
}

/**
 * Whether a call follows a fault that begins or ends at this time. An undo in a `catch` is sent in
 * the instant of the fault, and a node may call in the instant of its restart.
 */
export function isAfterFault({ request }: Call, time: Micros): boolean {
  return request.at > time || (request.at === time && request.followsFault === true)
}
