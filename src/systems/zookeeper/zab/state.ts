import type { Caller, Connection, NodeId } from '../../../node/context.ts'
import type { Replica } from '../../../problems/sessions.ts'
import type { Prefix, Snapshot, Transaction } from './history.ts'
import type { Vote } from './messages.ts'

/** A server of Zab. */
export interface ZabServer {
  // On stable storage
  /** The last epoch that it has promised to a leader: it follows none of an earlier one. */
  acceptedEpoch: number
  /** The last epoch whose leader it was synchronized with. */
  currentEpoch: number
  /** Its transactions, after those that are `purged`, which its latest `snapshot` covers. */
  history: Transaction[]
  purged: Prefix
  snapshot: Snapshot | null

  // In memory
  /** How many transactions it has delivered, those of its snapshot included. */
  lastCommitted: number
  /** What they have made of the state machine, with the sessions of its clients. */
  replica: Replica
  /** Transactions that wait for a slow disk, with the leader to be told; there are none unless a bug is planted. */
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
  /** Whom those follow who are not looking for a leader. */
  settled: Record<NodeId, NodeId>
  /** A majority has the same vote as this server, which waits for a better one. */
  isDeciding: boolean
  /** After how long it tells its vote again, µs. */
  patience: number
  /** Who follows this server before it knows itself that it leads. */
  early: Hello[]
}

export interface Hello {
  readonly connection: Connection
  readonly node: NodeId
  readonly acceptedEpoch: number
}

export interface Following {
  readonly type: 'following'
  readonly vote: Vote
  readonly connection: Connection
  phase: Phase
  /** Transactions that have come and are not in the history yet. */
  unlogged: Transaction[]
}

export interface Leading {
  readonly type: 'leading'
  readonly vote: Vote
  phase: Phase
  learners: Learner[]
  /** Who has promised the epoch to this leader. */
  promises: NodeId[]
  /** How long its history was as it began the epoch: the transaction `[epoch, n]` is the n-th after those. */
  initialLength: number
  /** Requests to be answered once the transaction at that place is delivered, in order. */
  waiting: { readonly place: number; readonly caller: Caller }[]
}

/** A follower, as its leader sees it. */
export interface Learner extends Hello {
  /** The last transaction of its history, once it has told. */
  lastZxid: Transaction['zxid'] | null
  /** How long its history was to be as NEWLEADER was sent to it; `null` before. */
  sent: number | null
  /** How much of the leader's history it has acknowledged; `null` until it has acknowledged NEWLEADER. */
  acknowledged: number | null
}
