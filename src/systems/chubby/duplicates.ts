import type { Messages, Outcome, Path } from './messages.ts'
import { isLockRequest } from './requests.ts'
import type { SessionLease } from './state.ts'

// The database applies each logged call once, but a late duplicate also affects the master's
// records of handles and caches. Every call carries `waiting`, the lowest call number that the
// client still awaits, and calls below it are dropped. A blocked `acquire` holds `waiting` back, so
// the master also remembers the latest call on each path above it: a client sends its calls on one
// file one at a time, so an earlier call on that file is a duplicate too.

type Call = Messages['call']

const findLatestCall = ({ latestCalls }: SessionLease, path: Path) =>
  latestCalls?.find((call) => call.path === path)

/** Whether the client has already received this call's result. */
export function isAnswered(
  lease: SessionLease,
  { number, request }: Pick<Call, 'number' | 'request'>,
): boolean {
  if (number < lease.waiting) return true
  return !isLockRequest(request) && number < (findLatestCall(lease, request.path)?.number ?? 0)
}

/**
 * The earlier result of this call (`opened`, the file's instance number), if it is an `open` that
 * found the file. Running it again would create the file if that has been deleted since.
 */
export function findEarlierOpen(lease: SessionLease, { number, request }: Call): Outcome | null {
  const latest = findLatestCall(lease, request.path)
  return latest?.number === number && latest.opened !== undefined ? { value: latest.opened } : null
}

/** Remembers a call, with its result if it needed no log entry, and forgets answered ones. */
export function recordCall(
  lease: SessionLease,
  { number, request }: Call,
  outcome: Outcome | null,
): void {
  const { path } = request
  const isFileCall = !isLockRequest(request)
  const calls = (lease.latestCalls ?? []).filter(
    (call) => call.number >= lease.waiting && !(isFileCall && call.path === path),
  )
  if (
    request.type === 'open' &&
    request.create !== undefined &&
    outcome !== null &&
    'value' in outcome
  )
    calls.push({ path, number, opened: outcome.value as number })
  else if (isFileCall && number > lease.waiting) calls.push({ path, number })
  lease.latestCalls = calls.length > 0 ? calls : undefined
}
