// Linearizable Raft reads that bypass the log: by read index, or under a lease (Ongaro's
// dissertation, 2014, §6.4).

import type { Micros } from '../../simulator/kernel/time.ts'
import { evaluateQuery } from '../problems/sessions.ts'
import { type Ctx, readClock } from './context.ts'
import { getCurrentConfiguration } from './log.ts'
import { majoritySatisfies } from './membership/configuration.ts'
import { findProgress, type Leader, type RaftServer } from './state.ts'

/**
 * Serves pending reads in order, once leadership is confirmed or leased and their `readIndex` is
 * applied.
 */
export function serveReads(server: RaftServer, leader: Leader, ctx: Ctx): void {
  const { machine, rules, reads } = ctx.options
  if (leader.reads.length === 0) return
  const isLeased = reads === 'lease' && hasLease(server, leader, ctx, readClock(ctx))
  for (let read = leader.reads[0]; read !== undefined; read = leader.reads[0]) {
    if (server.lastApplied < read.readIndex) return
    // Whether a majority has acknowledged a heartbeat that was sent after the read arrived.
    const isConfirmed = rules.isConfirmed(read, server, leader, ctx.self)
    if (!isConfirmed && !isLeased) return
    if (!isConfirmed) ctx.note('a read is answered under a lease')
    if (read.isTransfer) ctx.replyTo(read.caller, { type: 'leadershipTransferred' })
    else
      ctx.replyTo(read.caller, {
        type: 'result',
        output: evaluateQuery(server.replica, machine, read.command),
      })
    leader.reads.shift()
  }
}

/**
 * Returns whether no other leader can have been elected yet, assuming bounded clock drift
 * (dissertation §6.4.1).
 */
export function hasLease(
  server: RaftServer,
  leader: Leader,
  ctx: Pick<Ctx, 'self' | 'options'>,
  now: Micros,
): boolean {
  const { electionTimeout, driftBound, rules } = ctx.options
  // No lease after a leadership transfer was triggered, or before the term's no-op is committed.
  if (!leader.mayUseLease || server.commitIndex < leader.noOpIndex) return false
  const leaseTime = rules.leaseTime(electionTimeout[0], driftBound)
  return majoritySatisfies(getCurrentConfiguration(server), (id) => {
    const progress = findProgress(leader, id)
    // `round` and `sentAt` identify the latest broadcast that the follower has acknowledged.
    const hasResponded = progress !== undefined && progress.round > 0
    return id === ctx.self || (hasResponded && now - progress.sentAt < leaseTime)
  })
}
