import type { Micros } from '../../kernel/time.ts'
import type { Messages, Notice, SessionId } from './messages.ts'
import type { Cell, Lease, Master } from './state.ts'

/** What a notice says, without its number. */
type News = Notice extends infer Each ? (Each extends Notice ? Omit<Each, 'number'> : never) : never

/** A session begins, or is found in the database by a new master. */
export function keepSession({ master, ctx }: Cell, session: SessionId, lease: Micros): Lease {
  const kept = {
    until: 0,
    used: {},
    longest: lease,
    notices: [],
    lastNotice: 0,
    waiting: 0,
    keepAlive: null,
  }
  master.sessions[session] = kept
  master.sessionCount++
  grant(master, session, ctx.steadyNow + lease)
  ctx.after(lease, 'lease', session)
  return kept
}

function grant(master: Master, session: SessionId, until: Micros): void {
  master.sessions[session]!.until = until
  if (master.granted.length >= master.sessionCount) master.granted = []
  master.granted.push(session)
  master.grants++
}

/**
 * A KeepAlive waits at the master until there is something to say, or the lease comes near its end (§2.8). It tells what
 * the session has heard of what it was told.
 */
export function holdKeepAlive(
  { ctx }: Cell,
  lease: Lease,
  { sent, heard }: Messages['keepAlive'],
): readonly Notice[] {
  lease.keepAlive = { caller: ctx.caller, sent, since: ctx.steadyNow }
  const acknowledged = lease.notices.filter(({ number }) => number <= heard)
  lease.notices = lease.notices.filter(({ number }) => number > heard)
  return acknowledged
}

/** Tells a session something, at once if its KeepAlive is there. */
export function tell(cell: Cell, session: SessionId, news: News): void {
  const lease = cell.master.sessions[session]
  if (lease === undefined) return
  lease.notices.push({ ...news, number: ++lease.lastNotice } as Notice)
  answerInTime(cell, session)
}

/** Answers a KeepAlive if there is news, or the lease comes near its end; else later. */
export function answerInTime({ master, ctx }: Cell, session: SessionId): void {
  const lease = master.sessions[session]
  if (!lease?.keepAlive) return
  const { lease: usual, longLease, busyFrom } = ctx.options
  const isIdle = lease.until - ctx.steadyNow > Math.floor(usual / 4)
  if (lease.notices.length === 0 && isIdle) {
    ctx.after(lease.until - ctx.steadyNow - Math.floor(usual / 4), 'keepAlive', session)
    return
  }
  const { caller, sent, since } = lease.keepAlive
  const length = master.sessionCount >= busyFrom ? longLease : usual
  lease.keepAlive = null
  // A promise is kept, though today's are shorter.
  grant(master, session, Math.max(lease.until, ctx.steadyNow + length))
  lease.longest = Math.max(lease.longest, length)
  ctx.after(lease.until - ctx.steadyNow, 'lease', session)
  ctx.replyTo(caller, {
    type: 'kept',
    session,
    epoch: master.epoch,
    granted: { sent, held: ctx.steadyNow - since, lease: lease.until - ctx.steadyNow },
    notices: lease.notices,
  })
}
