// The master's record of open files, and the deletion of ephemeral ones (§2.3 of the Chubby paper).

import { getFileUsage, invalidateAndPropose, listPendingChanges } from './caches.ts'
import type { Path, SessionId } from './messages.ts'
import type { MasterContext } from './state.ts'

/** Records that a session has a file open. */
export function recordOpen(cell: MasterContext, path: Path, session: SessionId): void {
  const { openedBy } = getFileUsage(cell, path)
  // The session may have ended while the file was created.
  if (cell.master.sessions[session] === undefined) discardIfUnopened(cell, path)
  else if (!openedBy.includes(session)) openedBy.push(session)
}

/** Closes a session's handle. An ephemeral file is deleted when its last handle closes (§2.3). */
export function closeFile(cell: MasterContext, path: Path, session: SessionId): void {
  const usage = getFileUsage(cell, path)
  usage.openedBy = usage.openedBy.filter((other) => other !== session)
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
