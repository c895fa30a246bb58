import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Connection, Context, NodeId } from '../../../simulator/node/context.ts'
import type { Block, BlockId, Packet } from '../blocks.ts'
import type { HdfsMessage, ReplicaReport, ReplicaState } from '../messages.ts'
import type { Settings } from '../options.ts'

/** One DataNode's copy of a block. */
export interface Replica {
  readonly generationStamp: number
  readonly state: ReplicaState
  readonly packets: readonly Packet[]
  /** Number of records visible to readers: those that all downstream nodes also have. */
  readonly visible: number
  /** Id of the block recovery in progress (Hadoop's "replica under recovery" state), or 0. */
  readonly recoveryId: number
  /** A checksum mismatch has been detected. */
  readonly isCorrupt: boolean
}

/** A DataNode's state in a write pipeline. The setup is acknowledged like a first packet. */
export interface BlockReceiver {
  readonly upstream: Connection
  readonly downstream: Connection | null
  /** The downstream nodes. */
  readonly behind: readonly NodeId[]
  /** End offsets of the unacknowledged packets. */
  readonly unacknowledged: { readonly end: number; readonly isLast: boolean }[]
  /** How many of those packets are on this node's disk. */
  written: number
  /** How many of those packets the next node has acknowledged. */
  confirmed: number
  /** When this node started waiting for the next node's acknowledgement, on the monotonic clock. */
  since: Micros
}

/** State of a block recovery on the primary DataNode. */
export interface BlockRecovery {
  readonly recoveryId: number
  /** The target version; `null` while replica states are being collected. */
  readonly agreed: Block | null
  /** Nodes that have not yet responded in the current phase. */
  awaited: readonly NodeId[]
  readonly replicas: Record<NodeId, ReplicaReport>
}

/** State of a DataNode. `replicas` and `epoch` survive a crash. */
export interface DataNode {
  replicas: Record<BlockId, Replica>
  /** The highest Active epoch seen. Commands from lower epochs are ignored. */
  epoch: number
  readonly rack: string
  /** Its connection to each NameNode that it has registered with. */
  readonly nameNodes: Record<NodeId, Connection>
  readonly receivers: Record<BlockId, BlockReceiver>
  /** The block of each pipeline connection. */
  readonly connections: Record<Connection, BlockId>
  /** When each read that is waiting for the disk began, on the monotonic clock; absent if none. */
  reads?: Record<Connection, Micros>
  /** Copies being written to disk (state TEMPORARY), which cannot be read. */
  readonly temporary: Record<BlockId, true>
  readonly recoveries: Record<BlockId, BlockRecovery>
  /** A log of actions, which only property checks read. */
  readonly audit: { readonly type: 'finalized' | 'deleted'; readonly block: Block }[]
}

export interface ExistingBlock {
  readonly block: Block
  /** All of the block's records, as one checksummed batch. */
  readonly packet: Packet
}

export interface DataNodeSettings extends Settings {
  /** The blocks on its disk when the run starts. */
  readonly existing: readonly ExistingBlock[]
}

/** `report` sends a full block report, `scan` verifies replicas, `recovery` advances a recovery. */
export type Timeout = 'heartbeat' | 'report' | 'scan' | 'recovery'
export type Ctx = Context<HdfsMessage, DataNodeSettings, Timeout>
