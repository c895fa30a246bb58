import type { Micros } from '../../../kernel/time.ts'
import type { Connection, Context, NodeId } from '../../../node/context.ts'
import type { Block, BlockId, Packet } from '../blocks.ts'
import type { HdfsMessage, ReplicaReport, ReplicaState } from '../messages.ts'
import type { Settings } from '../options.ts'

/** A block as it lies on one disk. */
export interface Replica {
  readonly generationStamp: number
  readonly state: ReplicaState
  readonly packets: readonly Packet[]
  /** How many records readers are shown: those that all nodes behind it in the pipeline have too. */
  readonly visible: number
  /** While it is under recovery (RUR), the id of that; else 0. */
  readonly recoveryId: number
  /** A checksum of it has been found wrong. */
  readonly isCorrupt: boolean
}

/** A DataNode's place in a pipeline. The set-up is acknowledged as if it were the first packet. */
export interface BlockReceiver {
  readonly upstream: Connection
  readonly downstream: Connection | null
  /** The nodes after this one. */
  readonly behind: readonly NodeId[]
  /** Where each packet ends that is not acknowledged yet. */
  readonly unacknowledged: { readonly end: number; readonly isLast: boolean }[]
  /** How many of these are on the disk, and how many the next node has acknowledged. */
  written: number
  confirmed: number
  /** Since when it waits for the next node. */
  since: Micros
}

/** The recovery of a block, at the DataNode that leads it. */
export interface BlockRecovery {
  readonly recoveryId: number
  /** What the replicas are being brought to; `null` while they are asked what they have. */
  readonly agreed: Block | null
  awaited: readonly NodeId[]
  readonly replicas: Record<NodeId, ReplicaReport>
}

/** A DataNode; the first two fields survive a crash. */
export interface DataNode {
  replicas: Record<BlockId, Replica>
  /** The highest epoch of an Active that it has heard: it obeys no earlier one. */
  epoch: number
  readonly rack: string
  /** Its connection to each NameNode that it has registered with. */
  readonly nameNodes: Record<NodeId, Connection>
  readonly receivers: Record<BlockId, BlockReceiver>
  /** The block that each connection of a pipeline is for. */
  readonly connections: Record<Connection, BlockId>
  /** The copies that are on their way to its disk (TEMPORARY), which nobody may read. */
  readonly temporary: Record<BlockId, true>
  readonly recoveries: Record<BlockId, BlockRecovery>
  /** What it has done, for properties to follow. */
  readonly audit: { readonly type: 'finalized' | 'deleted'; readonly block: Block }[]
}

export interface ExistingBlock {
  readonly block: Block
  readonly packet: Packet
}

export interface DataNodeSettings extends Settings {
  /** What is on its disk as the run begins. */
  readonly existing: readonly ExistingBlock[]
}

export type Timeout = 'heartbeat' | 'report' | 'scan' | 'recovery'
export type Ctx = Context<HdfsMessage, DataNodeSettings, Timeout>
