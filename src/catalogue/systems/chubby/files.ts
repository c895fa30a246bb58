// How the master handles clients' calls on files and locks. Section numbers (§) refer to the Chubby
// paper.

import { addOnce } from '../../../protocols/problems/node-lists.ts'
import {
  closeFile,
  discardIfUnopened,
  getFileUsage,
  invalidateAndPropose,
  isBeingDiscarded,
  mayCache,
  recordOpen,
} from './caches.ts'
import {
  isPermitted,
  isSequencerValid,
  listChildren,
  lockedReason,
  rejectStaleSequencer,
} from './database.ts'
import { beginLockDelays, findWaiterIndex, grantWaitingLocks } from './lock-queue.ts'
import type { FileRequest, Messages, Outcome, Path, SessionId, Stat } from './messages.ts'
import { invalidatesCache, isLockRequest } from './requests.ts'
import { notifySession, registerSession } from './sessions.ts'
import type { Call, MasterContext, Purpose, SessionLease } from './state.ts'

/** Handles a client call. The master serves reads locally; changes go through the log. */
export function handleCall(cell: MasterContext, message: Messages['call']): void {
  const { master, ctx } = cell
  const { session, number, waiting, instance, request, sequencer } = message
  const lease = master.sessions[session]
  if (lease === undefined) {
    ctx.reply({ type: 'sessionEnded', session })
    return
  }
  lease.waiting = Math.max(lease.waiting, waiting)
  if (isAnswered(lease, message)) return
  // Drop the call while any session has yet to acknowledge the failover; the client retries (§2.9,
  // step 4).
  if (!ctx.options.rules.mayServe(master.unawareCount)) return
  // Remember the path, so that its handle and cache entry are cleaned up when the session ends.
  lease.used[request.path] = true
  const earlierOutcome = findEarlierOpen(lease, message)
  const localOutcome = earlierOutcome ?? tryServeLocally(cell, message)
  recordCall(lease, message, localOutcome)
  if (localOutcome !== null) {
    master.reads++
    const usage = getFileUsage(cell, request.path)
    const refusal = rejectStaleSequencer(cell.database, sequencer)
    // The file may have been deleted since an earlier outcome.
    const isCacheable =
      refusal === null &&
      earlierOutcome === null &&
      isCacheableResult(cell, request) &&
      mayCache(cell, session, request.path)
    if (isCacheable) addOnce(usage.cachedBy, session)
    ctx.reply({ type: 'returned', session, number, outcome: refusal ?? localOutcome, isCacheable })
    return
  }
  const call: Call = {
    caller: ctx.caller,
    change: {
      f: 'call',
      session,
      number,
      waiting,
      instance,
      request: applyLockDelayRule(request, cell),
      ...(sequencer && { sequencer }),
    },
  }
  // A retried acquire keeps its position in the queue.
  if (request.type === 'acquire' && findWaiterIndex(cell, call) >= 0) return
  if (isLockRequest(request)) cell.propose(call.change, { type: 'call', call })
  else
    invalidateAndPropose(
      cell,
      request.path,
      call.change,
      { type: 'call', call },
      invalidatesCache(request) ? session : null,
    )
}

/**
 * Clients may cache file contents and the absence of a file. They may not cache a denied `open`,
 * which depends on its mode and on ACL files.
 */
function isCacheableResult({ database }: MasterContext, { type, path }: FileRequest): boolean {
  return type === 'getContentsAndStat' || (type === 'open' && database.files[path] === undefined)
}

/** Leaves the requested lock-delay unchanged, unless a deliberate bug overrides it. */
function applyLockDelayRule(request: FileRequest, { ctx }: MasterContext): FileRequest {
  return (request.type === 'acquire' || request.type === 'tryAcquire') &&
    request.lockDelay !== undefined
    ? { ...request, lockDelay: ctx.options.rules.lockDelay(request.lockDelay) }
    : request
}

/** Serves a request that needs no log entry. Returns `null` for any other request. */
function tryServeLocally(
  cell: MasterContext,
  { session, instance, request }: Messages['call'],
): Outcome | null {
  const { database } = cell
  const { path } = request
  const file = database.files[path]
  if (request.type === 'open') {
    const { mode = 'write' } = request
    if (file === undefined)
      return request.create === undefined ? { refused: `there is no ${path}` } : null
    // The log orders this request after the deletion, which would otherwise remove an open file.
    if (isBeingDiscarded(cell, path)) return null
    if (!isPermitted(database, session, file.acl[mode]))
      return { refused: `no right to ${mode} ${path}` }
    recordOpen(cell, path, session)
    return { value: file.instance }
  }
  if (request.type === 'close') {
    closeFile(cell, path, session)
    return { value: null }
  }
  if (request.type === 'checkSequencer')
    return { value: isSequencerValid(database, request.sequencer) }
  const isRead =
    request.type === 'getContentsAndStat' ||
    request.type === 'readDir' ||
    request.type === 'getSequencer'
  if (!isRead) return null
  if (file?.instance !== instance) return { refused: `${path} is gone` }
  if (request.type === 'readDir') return { value: listChildren(database, path) }
  const { contents, contentGeneration, lockGeneration, aclGeneration, holders, mode } = file
  if (request.type === 'getSequencer')
    return holders.includes(session)
      ? { value: { path, mode, lockGeneration } }
      : { refused: `the lock of ${path} is not held` }
  return {
    value: { contents, instance, contentGeneration, lockGeneration, aclGeneration } satisfies Stat,
  }
}

/**
 * Continues after a change has been committed and applied to the database. `purpose` is the
 * continuation stored with its proposal: what to do now, and whom to answer.
 */
export function handleCommitted(cell: MasterContext, outcome: Outcome, purpose: Purpose): void {
  if (purpose.type === 'openSession') {
    const session = (outcome as { value: SessionId }).value
    const { ctx, master } = cell
    const { caller, sent, since: arrivedAt } = purpose
    const { lease } = ctx.options
    registerSession(cell, session, lease)
    // `sent` echoes the client's send time; `held` is how long the request waited here.
    const granted = { sent, held: ctx.steadyNow - arrivedAt, lease }
    ctx.replyTo(caller, { type: 'sessionOpened', session, epoch: master.epoch, granted })
  }
  if (purpose.type === 'discard') getFileUsage(cell, purpose.path).underWay--
  if (purpose.type === 'call') respondToCall(cell, outcome, purpose.call)
  if (purpose.type === 'endSession') {
    beginLockDelays(cell, purpose.locks)
    for (const path of purpose.locks) discardIfUnopened(cell, path)
  }
  grantWaitingLocks(cell)
}

function respondToCall(cell: MasterContext, outcome: Outcome, call: Call): void {
  const { master, ctx } = cell
  const { session, number, request } = call.change
  const { path, type } = request
  const usage = getFileUsage(cell, path)
  if (!isLockRequest(request)) usage.underWay--
  if (type === 'acquire') {
    const index = findWaiterIndex(cell, call)
    if ('refused' in outcome && outcome.refused === lockedReason) {
      // Join the queue of blocked `acquire` calls, or keep the position in it.
      master.waiting[index < 0 ? master.waiting.length : index] = { ...call, isProposed: false }
      return
    }
    if (index >= 0) master.waiting.splice(index, 1)
  }
  if (type === 'open') {
    // The client may have closed the file before a duplicate of its `open` is committed.
    const lease = master.sessions[session]
    const isLate = lease !== undefined && isAnswered(lease, call.change)
    if ('value' in outcome && !isLate) recordOpen(cell, path, session)
    else discardIfUnopened(cell, path)
  }
  if ('value' in outcome) {
    // Events are sent only after the change is readable (§2.5).
    const version = `${call.change.instance}.${outcome.value}`
    if (type === 'setContents' && version !== usage.announced) {
      usage.announced = version
      for (const other of usage.openedBy)
        if (other !== session) notifySession(cell, other, { type: 'modified', path })
    }
  }
  ctx.replyTo(call.caller, { type: 'returned', session, number, outcome, isCacheable: false })
}

// The database applies each logged call once, but a late duplicate also affects the master's
// records of handles and caches. Every call carries `waiting`, the lowest call number that the
// client still awaits, and calls below it are dropped. A blocked `acquire` holds `waiting` back, so
// the master also remembers the latest call on each path above it: a client sends its calls on one
// file one at a time, so an earlier call on that file is a duplicate too.

const findLatestCall = ({ latestCalls }: SessionLease, path: Path) =>
  latestCalls?.find((call) => call.path === path)

/** Whether the client has already received this call's result. */
function isAnswered(
  lease: SessionLease,
  { number, request }: Pick<Messages['call'], 'number' | 'request'>,
): boolean {
  if (number < lease.waiting) return true
  return !isLockRequest(request) && number < (findLatestCall(lease, request.path)?.number ?? 0)
}

/**
 * The earlier result of this call (`opened`, the file's instance number), if it is an `open` that
 * found the file. Running it again would create the file if that has been deleted since.
 */
function findEarlierOpen(
  lease: SessionLease,
  { number, request }: Messages['call'],
): Outcome | null {
  const latest = findLatestCall(lease, request.path)
  return latest?.number === number && latest.opened !== undefined ? { value: latest.opened } : null
}

/** Remembers a call, with its result if it needed no log entry, and forgets answered ones. */
function recordCall(
  lease: SessionLease,
  { number, request }: Messages['call'],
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
