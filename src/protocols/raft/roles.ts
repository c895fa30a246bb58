// A Raft server's changes of term and role. Sections cite Ongaro & Ousterhout (2014), and
// "dissertation" Ongaro (2014).

import type { Micros } from '../../simulator/kernel/time.ts'
import { type Ctx, readClock } from './context.ts'
import { noTakeover } from './messages.ts'
import type { Leader, RaftServer } from './state.ts'

/** Restarts the election timer with a random timeout, to avoid split votes (§5.2). */
export function resetElectionTimer(ctx: Ctx): void {
  ctx.after(ctx.options.electionTimeout, 'election')
}

/** All servers (Figure 2): convert to follower on a request or response with a higher term. */
export function observeTerm(server: RaftServer, term: number, ctx: Ctx): void {
  if (term > server.currentTerm) becomeFollower(server, term, null, ctx)
}

/**
 * Moves to a higher term, and clears the vote and the partly received snapshot (`incoming`) of the
 * old one.
 */
export function enterTerm(server: RaftServer, term: number): void {
  server.currentTerm = term
  server.votedFor = null
  // Two leaders may encode the same snapshot differently, so their chunks must not be mixed.
  server.incoming = null
}

/** Converts to follower. `leader` is `null` if it is unknown. */
export function becomeFollower(
  server: RaftServer,
  term: number,
  leader: string | null,
  ctx: Ctx,
): void {
  const { role } = server
  if (role.type === 'leader') stepDown(server, role, ctx)
  if (term > server.currentTerm) enterTerm(server, term)
  if (role.type === 'follower') role.leader = leader
  else server.role = { type: 'follower', leader }
}

/** Cancels the leader's timers, and redirects everyone who waits for it. */
function stepDown(server: RaftServer, leader: Leader, ctx: Ctx): void {
  const { waiting, reads, change, refusals = [], transfer } = leader
  ctx.note('a leader steps down')
  ctx.cancel('heartbeat')
  ctx.cancel('checkQuorum')
  ctx.cancel('transfer')
  ctx.cancel('change')
  resetElectionTimer(ctx)
  for (const { caller } of [...waiting, ...reads, ...(change ? [change] : []), ...refusals])
    ctx.replyTo(caller, { type: 'notLeader', leader: null })
  if (transfer === null) return
  if (transfer.isAsked) server.handover = { to: transfer.to, caller: transfer.caller }
  else ctx.replyTo(transfer.caller, { type: 'notLeader', leader: null })
}

/**
 * Answers the transfer that deposed this server. It is refused if another than its target now
 * leads, because a target that cannot win would depose a leader on every retry.
 */
export function finishHandover(server: RaftServer, leader: string | null, ctx: Ctx): void {
  if (server.handover === undefined) return
  const { to, caller } = server.handover
  delete server.handover
  if (leader === to) ctx.note('leadership is transferred')
  const failure = leader === null ? ({ type: 'notLeader', leader } as const) : noTakeover
  ctx.replyTo(caller, leader === to ? { type: 'leadershipTransferred' } : failure)
}

/** Follows the sender as leader, and restarts the election timer. */
export function recordLeaderContact(server: RaftServer, term: number, ctx: Ctx): void {
  const { role } = server
  if (term > server.currentTerm || role.type !== 'follower' || role.leader !== ctx.from)
    becomeFollower(server, term, ctx.from, ctx)
  finishHandover(server, ctx.from, ctx)
  server.heardFromLeaderAt = readClock(ctx)
  resetElectionTimer(ctx)
}

/**
 * Returns whether the server leads or has heard from a leader within the minimum election timeout
 * (dissertation §4.2.3).
 */
export function hasRecentLeader({ role, heardFromLeaderAt }: RaftServer, ctx: Ctx): boolean {
  if (role.type === 'leader') return true
  return (
    heardFromLeaderAt !== null &&
    readClock(ctx) - heardFromLeaderAt < ctx.options.electionTimeout[0]
  )
}

/**
 * Returns the remaining time of the lease that the server has granted, in µs on its own clock; 0
 * without lease reads. Each message from a leader grants a lease, and a term change does not revoke
 * it.
 */
export function getRemainingLease({ heardFromLeaderAt }: RaftServer, ctx: Ctx): Micros {
  const { reads, electionTimeout } = ctx.options
  if (reads !== 'lease' || heardFromLeaderAt === null) return 0
  return Math.max(0, heardFromLeaderAt + electionTimeout[0] - readClock(ctx))
}
