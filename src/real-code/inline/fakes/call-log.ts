// A run that is abandoned to restart a test has already written to its fakes. If that state outlives
// it, all later runs may be equal, so comparing them shows nothing. The abandoned run is therefore
// repeated, and the calls of both are compared.

import { equal } from '../../../simulator/data/equal.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'

export interface LoggedMessage {
  /** `discovery` is the result of the method for which the run was abandoned. */
  readonly kind: 'request' | 'reply' | 'discovery'
  readonly at: Micros
  readonly fake: string
  readonly call: string
  readonly message: AnyMessage
}

export interface ChangedReply {
  readonly fake: string
  readonly call: string
  /** Whether the service then made other requests. If not, the run ended before that could show. */
  readonly hasEffect: boolean
}

/** Ignores a reply that changed nothing, such as that of a `del` which resets the fake. */
export function findChangedReply(
  first: readonly LoggedMessage[],
  second: readonly LoggedMessage[],
): ChangedReply | null {
  let changed: LoggedMessage | undefined
  for (const [index, entry] of first.entries()) {
    const again = second[index]
    if (equal(entry, again)) continue
    // Before a changed reply, the runs differ for another reason, as a guided run and its plan do.
    if (entry.kind === 'request' || !equal(entry, { ...again, message: entry.message }))
      return changed ? { fake: changed.fake, call: changed.call, hasEffect: true } : null
    changed = entry
  }
  return changed?.kind === 'discovery'
    ? { fake: changed.fake, call: changed.call, hasEffect: false }
    : null
}
