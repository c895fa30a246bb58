// How the master keeps clients' caches consistent: it invalidates every cached copy of a file
// before it changes the file. A change's `f` names its operation.

import { addOnce, without } from '../../../protocols/problems/node-lists.ts'
import type { Change } from './database.ts'
import type { Path, SessionId } from './messages.ts'
import { notifySession } from './sessions.ts'
import type { FileUsage, MasterContext, Purpose } from './state.ts'

/** Returns the master's record of who uses a file, creating it if needed. */
export function getFileUsage({ master }: MasterContext, path: Path): FileUsage {
  master.files[path] ??= { cachedBy: [], openedBy: [], announced: '', changes: [], underWay: 0 }
  return master.files[path]
}

/**
 * A read is cacheable only while no change to the file is queued (`changes`) or proposed but
 * uncommitted (`underWay`); see §2.7 of the Chubby paper.
 */
export function mayCache(cell: MasterContext, session: SessionId, path: Path): boolean {
  const { changes, underWay } = getFileUsage(cell, path)
  return (
    changes.length === 0 &&
    underWay === 0 &&
    cell.ctx.options.rules.mayCacheAgain(isInvalidationPending(cell, session, path))
  )
}

function isInvalidationPending({ master }: MasterContext, session: SessionId, path: Path): boolean {
  const notices = master.sessions[session]?.notices ?? []
  return notices.some((notice) => notice.type === 'invalidate' && notice.path === path)
}

/** Lists the file's changes that wait for invalidations or for their commit. */
function listPendingChanges(cell: MasterContext, path: Path): Change[] {
  const { changes, underWay } = getFileUsage(cell, path)
  const proposed = underWay === 0 ? [] : Object.values(cell.master.proposals)
  return [
    ...proposed.map(({ change }) => change).filter((change) => getChangedPath(change) === path),
    ...changes.map(([change]) => change),
  ]
}

function getChangedPath(change: Change): Path | null {
  if (change.f === 'call') return change.request.path
  return change.f === 'discard' ? change.path : null
}

/**
 * Proposes a change once all cached copies of the file, or of its absence, are invalidated (§2.7).
 * The requester has already dropped its own copy.
 */
export function invalidateAndPropose(
  cell: MasterContext,
  path: Path,
  change: Change,
  // What to do once the change is committed.
  purpose: Purpose,
  requester: SessionId | null,
): void {
  const usage = getFileUsage(cell, path)
  usage.cachedBy = without(usage.cachedBy, requester)
  usage.changes.push([change, purpose])
  for (const session of usage.cachedBy)
    if (!isInvalidationPending(cell, session, path))
      notifySession(cell, session, { type: 'invalidate', path })
  proposeQueuedChanges(cell, path)
}

/** Records that a session no longer caches a file, which may unblock queued changes. */
export function removeCacheEntry(cell: MasterContext, path: Path, session: SessionId): void {
  const usage = getFileUsage(cell, path)
  usage.cachedBy = without(usage.cachedBy, session)
  proposeQueuedChanges(cell, path)
}

function proposeQueuedChanges(cell: MasterContext, path: Path): void {
  const usage = getFileUsage(cell, path)
  if (!cell.ctx.options.rules.mayChange(usage.cachedBy.length)) {
    if (usage.changes.length > 0) cell.ctx.note('a change waits for copies to be forgotten')
    return
  }
  for (const [change, purpose] of usage.changes) {
    usage.underWay++
    cell.propose(change, purpose)
  }
  usage.changes = []
}

// The master's record of open files, and the deletion of ephemeral ones (§2.3 of the Chubby paper).

/** Records that a session has a file open. */
export function recordOpen(cell: MasterContext, path: Path, session: SessionId): void {
  const { openedBy } = getFileUsage(cell, path)
  // The session may have ended while the file was created.
  if (cell.master.sessions[session] === undefined) discardIfUnopened(cell, path)
  else addOnce(openedBy, session)
}

/** Closes a session's handle. An ephemeral file is deleted when its last handle closes (§2.3). */
export function closeFile(cell: MasterContext, path: Path, session: SessionId): void {
  const usage = getFileUsage(cell, path)
  usage.openedBy = without(usage.openedBy, session)
  discardIfUnopened(cell, path)
}

/**
 * Deletes an ephemeral file that no session has open or is opening. Files from before the last
 * failover (instance numbers up to `inherited`) are spared until clients have had time to reopen
 * them.
 */
export function discardIfUnopened(cell: MasterContext, path: Path): void {
  const file = cell.database.files[path]
  if (
    !file?.ephemeral ||
    file.instance <= cell.master.inherited ||
    getFileUsage(cell, path).openedBy.length > 0 ||
    listPendingChanges(cell, path).some(
      (change) => change.f === 'call' && change.request.type === 'open',
    ) ||
    isUsedByEndingSession(cell, path)
  )
    return
  const change = { f: 'discard', path, instance: file.instance } as const
  invalidateAndPropose(cell, path, change, { type: 'discard', path }, null)
}

/**
 * A failover may commit a deletion but not the earlier proposal that ends a session. That session
 * would then go on without its file, so the deletion waits for the commit.
 */
function isUsedByEndingSession({ master }: MasterContext, path: Path): boolean {
  return Object.values(master.proposals).some(
    ({ purpose }) => purpose.type === 'endSession' && purpose.locks.includes(path),
  )
}

/**
 * Whether the master has decided to delete an ephemeral file, and the deletion is not committed.
 */
export function isBeingDiscarded(cell: MasterContext, path: Path): boolean {
  return listPendingChanges(cell, path).some(({ f }) => f === 'discard')
}
