import type { Micros } from '../../kernel/time.ts'
import type { Disconnected } from '../../node/connection.ts'
import type { MessagesByType, NodeId } from '../../node/context.ts'
import type { Ballot } from '../../protocols/paxos/ballot.ts'
import type { Consistency } from './consistency.ts'
import type { MerkleTree } from './merkle-tree.ts'
import type { Ring } from './ring.ts'
import type { Columns, Row } from './rows.ts'

/** What an operator has a node do. */
export interface Command {
  readonly command: number
}

/** That it is done. */
export interface Done {
  readonly type: 'done'
  readonly command: number
}

/** Lightweight transactions are ordered among all replicas, or among those of the coordinator's site. */
export type SerialConsistency = 'SERIAL' | 'LOCAL_SERIAL'

/** What is agreed on of a key: the next thing written to it, or `null` for nothing at all. */
export interface Proposal {
  readonly ballot: Ballot
  readonly row: Row | null
}

/** What a replica remembers of the lightweight transactions on a key. */
export interface PaxosRegisters {
  readonly promised: Ballot | null
  readonly accepted: Proposal | null
  readonly committed: Proposal | null
}

/** What a replica tells who has its promise. */
export interface Promised {
  readonly accepted: Proposal | null
  readonly committed: Proposal | null
  readonly row: Row
}

/** What clients ask of any node, which then coordinates it. */
export type Statement =
  | {
      readonly type: 'select'
      readonly key: string
      /** The serial ones see every lightweight transaction that has returned. */
      readonly consistency: Consistency | SerialConsistency
    }
  | {
      readonly type: 'update'
      readonly key: string
      /** `null` deletes a column. */
      readonly set: Columns
      /** Makes it a lightweight transaction: it is written only if the columns have these values, `null` for none. */
      readonly if?: Columns
      /** Whose replicas agree on a lightweight transaction; `SERIAL` unless told. */
      readonly serial?: SerialConsistency
      readonly consistency: Consistency
      /** Which write wins; the time by the coordinator's clock unless told. */
      readonly timestamp?: Micros
    }
  | {
      readonly type: 'delete'
      readonly key: string
      readonly consistency: Consistency
      readonly timestamp?: Micros
    }

/** What a coordinator answers. */
export type Answer =
  | { readonly type: 'selected'; readonly columns: Columns }
  | { readonly type: 'written' }
  /** Of a lightweight transaction; the columns are what it found. */
  | { readonly type: 'compared'; readonly isApplied: boolean; readonly columns: Columns }
  /** Too few replicas are up: nothing was done. */
  | { readonly type: 'unavailable' }
  /** Too few replicas have answered in time. What was to be written may be there, now or later, or not. */
  | { readonly type: 'timedOut' }

/** A write on its way to a replica. */
export interface Mutation {
  readonly request: string
  readonly epoch: number
  readonly key: string
  readonly row: Row
}

/** A proposal on its way to a replica, to be accepted or to be written. */
export interface Proposed {
  readonly request: string
  readonly epoch: number
  readonly key: string
  readonly proposal: Proposal
}

/** How often a node has started, and how often it has shown a sign of life since. */
export type Heartbeat = readonly [generation: number, version: number]

/** What nodes tell each other; `epoch` is that of the ring by which a coordinator chose its replicas. */
export type CassandraMessage =
  | Disconnected
  | Statement
  | Answer
  | ({ readonly type: 'repair' } & Command)
  | ({ readonly type: 'decommission' } & Command)
  | Done
  // Writes.
  | ({ readonly type: 'mutation' } & Mutation)
  | ({ readonly type: 'readRepair' } & Mutation)
  | { readonly type: 'mutated'; readonly request: string }
  | { readonly type: 'hint'; readonly hint: string; readonly key: string; readonly row: Row }
  | { readonly type: 'hinted'; readonly hint: string }
  // Reads: one replica sends the row, the others a digest of theirs.
  | {
      readonly type: 'read'
      readonly request: string
      readonly epoch: number
      readonly key: string
      readonly isDigest: boolean
    }
  | {
      readonly type: 'readResponse'
      readonly request: string
      readonly digest: number
      readonly row: Row | null
    }
  // Lightweight transactions.
  | {
      readonly type: 'paxosPrepare'
      readonly request: string
      readonly epoch: number
      readonly key: string
      readonly ballot: Ballot
    }
  | ({
      readonly type: 'paxosPromise'
      readonly request: string
      readonly ballot: Ballot
    } & Promised)
  | ({ readonly type: 'paxosPropose' } & Proposed)
  | { readonly type: 'paxosAccepted'; readonly request: string; readonly ballot: Ballot }
  | ({ readonly type: 'paxosCommit' } & Proposed)
  | { readonly type: 'paxosCommitted'; readonly request: string; readonly ballot: Ballot }
  /** The replica has promised more to another coordinator. */
  | {
      readonly type: 'paxosRejected'
      readonly request: string
      readonly ballot: Ballot
      readonly promised: Ballot
    }
  // Repair, by Merkle trees.
  | { readonly type: 'validation'; readonly repair: string; readonly epoch: number }
  | { readonly type: 'validated'; readonly repair: string; readonly tree: MerkleTree }
  | {
      readonly type: 'sync'
      readonly repair: string
      readonly leaves: readonly number[]
      readonly rows: Readonly<Record<string, Row>>
    }
  | { readonly type: 'synced'; readonly repair: string; readonly rows: Readonly<Record<string, Row>> }
  /** Digests of rows with tombstones that all replicas have. */
  | { readonly type: 'agreed'; readonly digests: Readonly<Record<string, number>> }
  // Gossip.
  | {
      readonly type: 'gossipDigestSyn'
      readonly digests: Readonly<Record<NodeId, Heartbeat>>
      readonly epoch: number
    }
  | {
      readonly type: 'gossipDigestAck'
      readonly news: Readonly<Record<NodeId, Heartbeat>>
      readonly wanted: readonly NodeId[]
      readonly epoch: number
    }
  | { readonly type: 'gossipDigestAck2'; readonly news: Readonly<Record<NodeId, Heartbeat>> }
  | { readonly type: 'echo' }
  | { readonly type: 'echoed' }
  | { readonly type: 'ring'; readonly ring: Ring }
  | { readonly type: 'ringWanted' }
  // Nodes that join or leave.
  | { readonly type: 'ringKnown'; readonly epoch: number }
  | { readonly type: 'streamWanted'; readonly ring: Ring }
  | {
      readonly type: 'stream'
      readonly epoch: number
      readonly rows: Readonly<Record<string, Row>>
      readonly paxos: Readonly<Record<string, PaxosRegisters>>
    }
  | { readonly type: 'streamTaken'; readonly epoch: number }

export type Messages = MessagesByType<CassandraMessage>
