import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { computeSafeLeaseDuration } from '../problems/leases.ts'
import { applyOnce } from '../problems/sessions.ts'
import { getCurrentConfiguration, lastIndex, termAt } from './log.ts'
import {
  type Configuration,
  couldBeMajority,
  findMajorityValue,
  isMajority,
  majoritySatisfies,
} from './membership/configuration.ts'
import { type AppendEntriesSuccess, type LogEnd, noRound } from './messages.ts'
import {
  findProgress,
  type Leader,
  type PendingRead,
  type Progress,
  type RaftServer,
} from './state.ts'

/**
 * The rules that Raft's safety depends on. Each is separate so that a planted (deliberate) bug can
 * override it. Sections cite Ongaro & Ousterhout (2014), and "dissertation" Ongaro (2014). A round
 * is one numbered heartbeat broadcast of a leader.
 */
export const rules = {
  /** The fields persisted before a server responds (Figure 2). */
  persistent: ['currentTerm', 'votedFor', 'log', 'snapshot'] as readonly (keyof RaftServer &
    string)[],

  /** Whether a candidate's log is at least as up-to-date as the voter's (§5.4.1). */
  isUpToDate(candidate: LogEnd, voter: LogEnd): boolean {
    if (candidate.lastLogTerm !== voter.lastLogTerm)
      return candidate.lastLogTerm > voter.lastLogTerm
    return candidate.lastLogIndex >= voter.lastLogIndex
  },

  /** Whether a vote belongs to the current election (§5.2). */
  isForThisElection(voteTerm: number, currentTerm: number): boolean {
    return voteTerm === currentTerm
  },

  /**
   * Whether a server may vote while a lease that it granted has `leaseLeft` µs remaining. A lease
   * stays binding across term changes (dissertation §6.4.1).
   */
  mayVoteDespiteLease(leaseLeft: Micros): boolean {
    return leaseLeft === 0
  },

  /**
   * The heartbeat round to put in the refusal of a request from an older term: none, so that the
   * refusal cannot confirm a read (dissertation §6.4, step 3).
   */
  staleRound(_round: number): number {
    return noRound
  },

  countVote(votes: NodeId[], from: NodeId): void {
    if (!votes.includes(from)) votes.push(from)
  },

  /** Whether a candidate has won: votes from a majority of the servers (§5.2). */
  isElected(configuration: Configuration, votes: readonly NodeId[]): boolean {
    // Phase 1 selects the election quorums, which may differ from the replication quorums.
    return isMajority(configuration, votes, 1)
  },

  /**
   * The highest entry that the leader now knows to be replicated on a server (Figure 2,
   * `matchIndex`).
   */
  matchIndex({ matchIndex }: Progress, response: AppendEntriesSuccess): number {
    return Math.max(matchIndex, response.matchIndex)
  },

  /**
   * How far the log is committed: replicated on a majority, up to an entry of the leader's own term
   * (§5.4.2).
   */
  commitIndex(server: RaftServer, leader: Leader, self: NodeId): number {
    const replicated = findReplicatedIndex(server, leader, self)
    const isCurrentTerm =
      replicated > server.commitIndex && termAt(server, replicated) === server.currentTerm
    return isCurrentTerm ? replicated : server.commitIndex
  },

  /**
   * A leader may change the membership only after committing an entry of its own term (Ongaro,
   * raft-dev, 10 July 2015).
   */
  mayChangeMembership({ commitIndex }: RaftServer, { noOpIndex }: Leader): boolean {
    return commitIndex >= noOpIndex
  },

  /** Whether a membership change may count on a server: it has acknowledged a recent round. */
  isUp(acknowledgedRound: number, recentRound: number): boolean {
    return acknowledgedRound >= recentRound
  },

  /**
   * Whether a majority has recognised the leader since it received the read (dissertation §6.4,
   * step 3).
   */
  isConfirmed(read: PendingRead, server: RaftServer, leader: Leader, self: NodeId): boolean {
    const configuration = getCurrentConfiguration(server)
    let acks = 0
    for (const { round } of leader.progress) if (round >= read.round) acks++
    if (!couldBeMajority(configuration, acks + 1)) return false
    return majoritySatisfies(
      configuration,
      (id) => id === self || (findProgress(leader, id)?.round ?? 0) >= read.round,
    )
  },

  /**
   * How long after a heartbeat no other leader can be elected, in µs on the leader's clock: the
   * minimum election timeout, reduced for a slow leader clock and a fast follower clock
   * (dissertation §6.4.1).
   */
  leaseTime: computeSafeLeaseDuration,

  /** Applies a command once, however often it is in the log (dissertation §6.3). */
  apply: applyOnce,
}

export type Rules = typeof rules

/** The highest index that is replicated on a majority. */
export function findReplicatedIndex(server: RaftServer, leader: Leader, self: NodeId): number {
  return findMajorityValue(getCurrentConfiguration(server), (id) =>
    id === self ? lastIndex(server) : (findProgress(leader, id)?.matchIndex ?? 0),
  )
}
