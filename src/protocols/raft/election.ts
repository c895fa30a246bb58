// Raft leader election, with pre-vote, check-quorum and leadership transfer. Sections cite Ongaro &
// Ousterhout (2014), and "dissertation" Ongaro (2014). With lease reads, each message from a leader
// makes its recipient grant it a lease: a period in which it votes for nobody else.

import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { without } from '../problems/node-lists.ts'
import { advanceCommitIndex } from './commitment.ts'
import type { Ctx } from './context.ts'
import {
  append,
  getConfigurationAsOf,
  getCurrentConfiguration,
  getLogEnd,
  lastIndex,
} from './log.ts'
import { isVoter, listServers, majoritySatisfies } from './membership/configuration.ts'
import type { Messages } from './messages.ts'
import {
  becomeFollower,
  enterTerm,
  finishHandover,
  getRemainingLease,
  hasRecentLeader,
  observeTerm,
  resetElectionTimer,
} from './roles.ts'
import { broadcastEntries, createProgress } from './sending.ts'
import { findProgress, type Progress, type RaftServer } from './state.ts'

/** The election timeout elapsed with no message from a leader (§5.2). */
export function handleElectionTimeout(server: RaftServer, ctx: Ctx): void {
  if (server.role.type === 'leader') return
  // A removed server gets no more messages, so it must stop redirecting clients to its old leader.
  if (server.role.type === 'follower') server.role.leader = null
  if (!mayCampaign(server, ctx.self)) {
    finishHandover(server, null, ctx)
    resetElectionTimer(ctx)
    return
  }
  if (server.role.type === 'candidate') ctx.note('an election ends without a winner')
  if (ctx.options.preVote) startPreVote(server, ctx)
  else startElection(server, false, ctx)
}

/**
 * Returns whether the server may start an election. A removed server may until its removal is
 * committed, because it could be the only one whose log is up-to-date enough to win (dissertation
 * §4.2.2).
 */
function mayCampaign(server: RaftServer, self: NodeId): boolean {
  const { configurationIndex, commitIndex } = server
  if (isVoter(getCurrentConfiguration(server), self)) return true
  if (configurationIndex <= commitIndex) return false
  return isVoter(getConfigurationAsOf(server, configurationIndex - 1), self)
}

/**
 * Polls the other servers before raising the term (dissertation §9.6). Repeats after an election
 * timeout if no majority agrees.
 */
function startPreVote(server: RaftServer, ctx: Ctx): void {
  server.role = { type: 'preCandidate', votes: [] }
  resetElectionTimer(ctx)
  const others = listOtherServers(server, ctx)
  const { lastLogIndex, lastLogTerm } = getLogEnd(server)
  ctx.broadcast(
    { type: 'preVote', term: server.currentTerm + 1, lastLogIndex, lastLogTerm },
    others,
  )
  countPreVote(server, ctx.self, ctx)
}

export function handlePreVote(server: RaftServer, message: Messages['preVote'], ctx: Ctx): void {
  const { rules } = ctx.options
  const voteGranted = !hasRecentLeader(server, ctx) && rules.isUpToDate(message, getLogEnd(server))
  if (!voteGranted) ctx.note('a pre-vote is refused')
  ctx.reply({
    type: 'preVoteResponse',
    term: server.currentTerm,
    forTerm: message.term,
    voteGranted,
  })
}

export function countPreVote(server: RaftServer, from: string, ctx: Ctx): void {
  const { rules } = ctx.options
  if (server.role.type !== 'preCandidate') return
  rules.countVote(server.role.votes, from)
  if (rules.isElected(getCurrentConfiguration(server), server.role.votes))
    startElection(server, false, ctx)
}

/**
 * Candidates (Figure 2): increment currentTerm, vote for self, reset the election timer, send
 * RequestVote to all others.
 */
function startElection(server: RaftServer, isTransfer: boolean, ctx: Ctx): void {
  enterTerm(server, server.currentTerm + 1)
  castVote(server, ctx.self, isTransfer, ctx)
  resetElectionTimer(ctx)
  server.role = { type: 'candidate', votes: [] }
  const others = listOtherServers(server, ctx)
  const { lastLogIndex, lastLogTerm } = getLogEnd(server)
  const term = server.currentTerm
  ctx.broadcast({ type: 'requestVote', term, isTransfer, lastLogIndex, lastLogTerm }, others)
  countVote(server, ctx.self, ctx)
}

/** RequestVote RPC, receiver implementation (Figure 2). */
export function handleRequestVote(
  server: RaftServer,
  message: Messages['requestVote'],
  ctx: Ctx,
): void {
  const { checkQuorum, rules } = ctx.options
  // Ignore the term too, or a removed server could depose one leader after another.
  if (
    checkQuorum &&
    !message.isTransfer &&
    message.term > server.currentTerm &&
    hasRecentLeader(server, ctx)
  )
    return
  observeTerm(server, message.term, ctx)
  const voteGranted =
    rules.mayVoteDespiteLease(getConflictingLease(server, ctx.from, message.isTransfer, ctx)) &&
    (server.votedFor === null || server.votedFor === ctx.from) &&
    rules.isUpToDate(message, getLogEnd(server))
  if (voteGranted) {
    castVote(server, ctx.from, message.isTransfer, ctx)
    // A server that grants a vote waits before campaigning (Figure 2), so its own pre-vote ends
    // here.
    if (server.role.type === 'preCandidate') server.role = { type: 'follower', leader: null }
    resetElectionTimer(ctx)
  }
  ctx.reply({ type: 'requestVoteResponse', term: server.currentTerm, voteGranted })
}

function castVote(server: RaftServer, candidate: NodeId, isTransfer: boolean, ctx: Ctx): void {
  const leaseLeft = getConflictingLease(server, candidate, isTransfer, ctx)
  // Recorded for the property `noVoteDuringLease`. This happens only under a planted bug.
  if (leaseLeft > 0) server.leaseLeftAtVote = leaseLeft
  server.votedFor = candidate
}

/**
 * Returns the remaining time of the lease that this vote would break, in µs, or 0 if it breaks
 * none. A leader gives up its lease before a transfer. A repeated vote, or one for the known winner
 * of this term, cannot elect a new leader.
 */
function getConflictingLease(
  server: RaftServer,
  candidate: NodeId,
  isTransfer: boolean,
  ctx: Ctx,
): Micros {
  const { role, votedFor } = server
  const hasWon = role.type === 'follower' && role.leader === candidate
  return isTransfer || hasWon || votedFor === candidate ? 0 : getRemainingLease(server, ctx)
}

export function countVote(server: RaftServer, from: string, ctx: Ctx): void {
  const { rules } = ctx.options
  if (server.role.type !== 'candidate') return
  rules.countVote(server.role.votes, from)
  if (rules.isElected(getCurrentConfiguration(server), server.role.votes)) becomeLeader(server, ctx)
}

/**
 * Leaders (Figure 2): upon election, send AppendEntries to each server, here with the term's no-op
 * (§8).
 */
function becomeLeader(server: RaftServer, ctx: Ctx): void {
  const { electionTimeout, checkQuorum } = ctx.options
  const nextIndex = lastIndex(server) + 1
  const progress: Progress[] = []
  for (const other of listOtherServers(server, ctx)) progress.push(createProgress(other, nextIndex))
  ctx.note('an election is won')
  ctx.cancel('election')
  finishHandover(server, ctx.self, ctx)
  server.role = {
    type: 'leader',
    noOpIndex: nextIndex,
    progress,
    // The counter of broadcasts, which responses echo.
    round: 0,
    waiting: [],
    reads: [],
    // No membership change or leadership transfer is pending.
    change: null,
    transfer: null,
    mayUseLease: true,
  }
  append(server, { term: server.currentTerm, type: 'noOp' })
  if (checkQuorum) ctx.after(electionTimeout[1], 'checkQuorum')
  broadcastEntries(server, server.role, ctx)
  advanceCommitIndex(server, server.role, ctx)
}

/** A leader steps down if no majority has responded for an election timeout (dissertation §6.2). */
export function handleCheckQuorumTimeout(server: RaftServer, ctx: Ctx): void {
  const { role } = server
  if (role.type !== 'leader') return
  const hasResponded = (id: NodeId) => id === ctx.self || findProgress(role, id)?.isActive === true
  if (!majoritySatisfies(getCurrentConfiguration(server), hasResponded)) {
    becomeFollower(server, server.currentTerm, null, ctx)
    return
  }
  for (const progress of role.progress) progress.isActive = false
  ctx.after(ctx.options.electionTimeout[1], 'checkQuorum')
}

/** A leadership transfer: starts an election at once, without a pre-vote (dissertation §3.10). */
export function handleTimeoutNow(server: RaftServer, ctx: Ctx): void {
  if (server.role.type === 'leader') return
  if (!isVoter(getCurrentConfiguration(server), ctx.self)) return
  startElection(server, true, ctx)
}

function listOtherServers(server: RaftServer, ctx: Ctx): string[] {
  return without(listServers(getCurrentConfiguration(server)), ctx.self)
}
