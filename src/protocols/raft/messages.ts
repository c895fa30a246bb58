// Raft's log entries and messages. Sections and figures cite Ongaro & Ousterhout (2014), and
// "dissertation" Ongaro (2014).

import type { Micros } from '../../simulator/kernel/time.ts'
import type { MessagesByType, NodeId } from '../../simulator/node/context.ts'
import type { LogRequest, LogResponse } from '../problems/replicated-log.ts'
import type { LoggedCommand } from '../problems/sessions.ts'
import type { Configuration } from './membership/configuration.ts'

/** A log entry. */
export type Entry = { readonly term: number } & (
  | LoggedCommand
  /** Appended at the start of a leader's term, so that it learns what is committed (§8). */
  | { readonly type: 'noOp' }
  | { readonly type: 'configuration'; readonly configuration: Configuration }
)

/** The index and term of a log's last entry (§5.4.1). */
export interface LogEnd {
  readonly lastLogIndex: number
  readonly lastLogTerm: number
}

/** RequestVote RPC (Figure 2) and the pre-vote that precedes it (dissertation §9.6). */
type ElectionMessage =
  | ({ readonly type: 'preVote'; readonly term: number } & LogEnd)
  | {
      readonly type: 'preVoteResponse'
      readonly term: number
      /** The term for which the vote would be. */
      readonly forTerm: number
      readonly voteGranted: boolean
    }
  | ({
      readonly type: 'requestVote'
      readonly term: number
      /**
       * Set if the leader requested this election, so voters must not refuse because they have a
       * leader (dissertation §3.10).
       */
      readonly isTransfer: boolean
    } & LogEnd)
  | { readonly type: 'requestVoteResponse'; readonly term: number; readonly voteGranted: boolean }
  /**
   * Start an election now (dissertation §3.10). In a numbered transfer, a configuration after
   * `lastLogIndex` shows that a later request has superseded it.
   */
  | { readonly type: 'timeoutNow'; readonly term: number; readonly lastLogIndex?: number }

/**
 * The `Round.round` in the refusal of a request from an older term. It matches none of a leader's
 * broadcasts, which are numbered from 1.
 */
export const noRound = 0

/**
 * Identifies a leader's broadcast within its term; responses echo it. `sentAt` is leader time, µs.
 */
export interface Round {
  readonly round: number
  readonly sentAt: Micros
}

/** AppendEntries RPC (Figure 2). */
export type AppendEntries = {
  readonly type: 'appendEntries'
  readonly term: number
  readonly prevLogIndex: number
  readonly prevLogTerm: number
  readonly entries: readonly Entry[]
  readonly leaderCommit: number
} & Round

/** The follower's log agrees with the leader's up to `matchIndex`. */
export type AppendEntriesSuccess = {
  readonly type: 'appendEntriesResponse'
  readonly term: number
  readonly success: true
  readonly matchIndex: number
} & Round

/**
 * The follower's log has no matching entry at `prevLogIndex`. Carries the hints of §5.3 for backing
 * up a term at a time.
 */
export type AppendEntriesFailure = {
  readonly type: 'appendEntriesResponse'
  readonly term: number
  readonly success: false
  readonly prevLogIndex: number
  /** The term of the follower's entry at `prevLogIndex`; `null` if its log is shorter. */
  readonly conflictTerm: number | null
  /**
   * The first index of `conflictTerm` or, if the log is shorter, the index after its last entry.
   */
  readonly conflictIndex: number
} & Round

/** InstallSnapshot RPC (Figure 13). */
export type InstallSnapshot = {
  readonly type: 'installSnapshot'
  readonly term: number
  readonly lastIncludedIndex: number
  readonly lastIncludedTerm: number
  readonly configuration: Configuration
  /** The chunk's offset in the snapshot, in characters. */
  readonly offset: number
  readonly data: string
  readonly done: boolean
} & Round

export type InstallSnapshotResponse = {
  readonly type: 'installSnapshotResponse'
  readonly term: number
  readonly lastIncludedIndex: number
  /** How much of the snapshot the follower has, in characters. */
  readonly received: number
  readonly isInstalled: boolean
} & Round

/** An administrator's request to the leader. */
export type AdministratorRequest = (
  | { readonly type: 'changeMembership'; readonly members: readonly NodeId[] }
  | { readonly type: 'transferLeadership'; readonly to: NodeId }
) & {
  /**
   * The sender's request number, starting at 1. A late copy of a request does not run once the
   * request or a later one has been answered.
   */
  readonly sequence?: number
}

export type AdministratorResponse =
  | { readonly type: 'membershipChanged' }
  | { readonly type: 'leadershipTransferred' }
  | { readonly type: 'refused'; readonly reason: string }
  | { readonly type: 'notLeader'; readonly leader: NodeId | null }

/** The refusals of a leadership transfer. */
export const noVote = { type: 'refused', reason: 'the target has no vote' } as const
export const noTakeover = {
  type: 'refused',
  reason: 'the target did not take over in time',
} as const

/** All messages between servers, clients and administrators. */
export type Message =
  | ElectionMessage
  | AppendEntries
  | AppendEntriesSuccess
  | AppendEntriesFailure
  | InstallSnapshot
  | InstallSnapshotResponse
  | LogRequest
  | LogResponse
  | AdministratorRequest
  | AdministratorResponse

export type Messages = MessagesByType<Message>
