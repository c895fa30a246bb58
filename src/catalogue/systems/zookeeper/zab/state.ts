import type { Replica } from '../../../../protocols/problems/sessions.ts'
import type { Caller, Connection, NodeId } from '../../../../simulator/node/context.ts'
import type { Prefix, Snapshot, Transaction } from './history.ts'
import type { Vote } from './messages.ts'

/** State of a Zab server. */
export interface ZabServer {
  // On stable storage
  /** The last epoch promised to a leader. The server follows no leader of an earlier epoch. */
  acceptedEpoch: number
  /** The last epoch whose leader it was synchronized with. */
  currentEpoch: number
  /** The transactions after the `purged` prefix, which `snapshot` covers. */
  history: Transaction[]
  purged: Prefix
  snapshot: Snapshot | null

  // In memory
  /** Number of delivered transactions, including those in the snapshot. */
  lastCommitted: number
  /** The state machine and client sessions after those transactions. */
  replica: Replica
  /**
   * Delayed disk writes, each with the leader to acknowledge to. Empty unless a deliberate bug is
   * enabled.
   */
  unwritten: { readonly transaction: Transaction; readonly leader: Connection | null }[]
  /** Counts elections. */
  electionEpoch: number
  role: Role
}

export type Role = Looking | Following | Leading

export type Phase = 'discovery' | 'synchronization' | 'broadcast'

export interface Looking {
  readonly type: 'looking'
  vote: Vote
  /** Votes of this election. */
  votes: Record<NodeId, Vote>
  /** The leader of each peer that has already left the election. */
  settled: Record<NodeId, NodeId>
  /** A majority shares this server's vote, and it is waiting `finalizeWait` for a better one. */
  isDeciding: boolean
  /** The current interval for resending the vote, in µs. */
  patience: number
  /** Followers that connected before this server knew that it leads. */
  early: FollowerInfo[]
}

export interface FollowerInfo {
  readonly connection: Connection
  readonly node: NodeId
  readonly acceptedEpoch: number
}

export interface Following {
  readonly type: 'following'
  readonly vote: Vote
  readonly connection: Connection
  phase: Phase
  /** Received transactions that are not yet in the history. */
  unlogged: Transaction[]
}

export interface Leading {
  readonly type: 'leading'
  readonly vote: Vote
  phase: Phase
  learners: Learner[]
  /** Servers that have promised the epoch to this leader. */
  promises: NodeId[]
  /** History length at the start of the epoch. Transaction `[epoch, n]` is the n-th after that. */
  initialLength: number
  /**
   * Clients awaiting a response, in order. Each gets it once `place` transactions are delivered.
   */
  waiting: { readonly place: number; readonly caller: Caller }[]
}

/** A follower, as its leader sees it. */
export interface Learner extends FollowerInfo {
  /** The follower's last zxid, once reported. */
  lastZxid: Transaction['zxid'] | null
  /** The leader's history length when it sent NEWLEADER to this follower; `null` before that. */
  sent: number | null
  /**
   * How much of the leader's history it has acknowledged; `null` until it has acknowledged
   * NEWLEADER.
   */
  acknowledged: number | null
}
