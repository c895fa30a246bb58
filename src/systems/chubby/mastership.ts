import type { Micros } from '../../kernel/time.ts'
import { forget } from './caches.ts'
import { beginLockDelays, close, discardUnopened } from './files.ts'
import type { Messages, Notice, SessionId } from './messages.ts'
import { answerInTime, holdKeepAlive, keepSession, tell } from './sessions.ts'
import type { Cell, Master } from './state.ts'

/** What a replica knows that has just become the master: nothing but its epoch (§2.9, step 1). */
export function newMaster(epoch: number): Master {
  return {
    epoch,
    log: null,
    proposals: {},
    lastProposal: 0,
    unaware: {},
    unawareCount: 0,
    sessions: {},
    sessionCount: 0,
    grants: 0,
    granted: [],
    reads: 0,
    files: {},
    inherited: 0,
    waiting: [],
    delayed: {},
  }
}

/**
 * Takes over sessions and locks from the database (§2.9): sessions live as long as the old master may have promised, and
 * hear that their copies may be old.
 */
export function takeOver(cell: Cell): void {
  const { master, database, ctx } = cell
  const { rules, lease, longLease, sweepAfter } = ctx.options
  ctx.note('a cell has a new master')
  master.inherited = database.lastInstance
  for (const session of Object.keys(database.sessions)) {
    master.unaware[session] = true
    master.unawareCount++
    keepSession(cell, session, rules.inheritedLease(lease, longLease))
    tell(cell, session, { type: 'failOver' })
  }
  beginLockDelays(cell, Object.keys(database.files))
  if (master.unawareCount === 0) ctx.after(sweepAfter, 'sweep')
  else ctx.cancel('sweep')
}

/** A client keeps its session alive, and so says what it has heard. */
export function keepAlive(cell: Cell, message: Messages['keepAlive']): void {
  const { session } = message
  const lease = cell.master.sessions[session]
  if (lease === undefined) {
    cell.ctx.reply({ type: 'sessionEnded', session })
    return
  }
  for (const notice of holdKeepAlive(cell, lease, message)) heard(cell, session, notice)
  answerInTime(cell, session)
}

function heard(cell: Cell, session: SessionId, notice: Notice): void {
  if (notice.type === 'failOver') becomeAware(cell, session)
  else if (notice.type === 'invalidate') forget(cell, notice.path, session)
}

function becomeAware({ master, ctx }: Cell, session: SessionId): void {
  if (!master.unaware[session]) return
  delete master.unaware[session]
  if (--master.unawareCount > 0) return
  ctx.note('all sessions know the new master')
  // Only from now on can clients say what they have open.
  ctx.after(ctx.options.sweepAfter, 'sweep')
}

/** A session that nobody has kept alive ends: its locks, copies and open files are free. */
export function endLease(cell: Cell, session: SessionId): void {
  const { master, ctx } = cell
  const lease = master.sessions[session]
  if (lease === undefined) return
  const left: Micros = lease.until - ctx.steadyNow
  if (left > 0) {
    ctx.after(left, 'lease', session)
    return
  }
  ctx.note('a session ends')
  delete master.sessions[session]
  master.sessionCount--
  master.waiting = master.waiting.filter(({ change }) => change.session !== session)
  becomeAware(cell, session)
  const locks = Object.keys({ ...cell.database.sessions[session]?.locks, ...lease.used })
  cell.propose({ f: 'endSession', session }, { type: 'endSession', locks })
  for (const path of Object.keys(lease.used)) {
    forget(cell, path, session)
    close(cell, path, session)
  }
}

/** Long after a change of master, who has a file open has said so (§2.9, step 10). */
export function sweep(cell: Cell): void {
  cell.master.inherited = 0
  for (const path of Object.keys(cell.database.files)) discardUnopened(cell, path)
}
