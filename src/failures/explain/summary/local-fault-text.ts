import { cutMiddle } from '../../../simulator/data/format.ts'
import { getActionDuration } from '../../../simulator/faults/call-fault.ts'
import type { CallFault } from '../../../simulator/faults/fault.ts'
import type { Call } from '../../../simulator/trace/calls/call.ts'
import { formatRoundedTime } from '../event-text.ts'

const subjectLength = 60

/** Describes a fault in a process's own work, with the path or host name that a plan omits. */
export function describeLocalFault({ action, phase }: CallFault, call: Call): string {
  const { from, name, nth, subject, protocol } = call
  const time = formatRoundedTime(getActionDuration(action))
  if (protocol === 'timer')
    return `${from} wakes ${time} late for ${subject ? `a timer of ${subject}` : 'an immediate'}, and then runs all due timers first`
  const operation = subject ? `${name}(${cutMiddle(subject, subjectLength)})` : `${name} #${nth}`
  if (action.type === 'disk-error')
    return action.error === 'short-write'
      ? `${from}: the disk fills during ${operation}`
      : `${from}: the disk returns ${action.error} for ${operation}`
  if (action.type === 'hold' && action.bodyOnly)
    return `${from}: the body of ${operation} arrives ${time} after its headers`
  return phase === 'reply'
    ? `${from}: ${operation} is done, but its result arrives ${time} late`
    : `${from}: ${operation} is slow, and takes ${time} longer`
}
