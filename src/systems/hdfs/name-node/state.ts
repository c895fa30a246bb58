import type { Micros } from '../../../kernel/time.ts'
import type { Caller, Connection, Context, NodeId } from '../../../node/context.ts'
import type { Block, BlockId } from '../blocks.ts'
import type {
  DataNodeCommand,
  HdfsMessage,
  JournalCall,
  JournalReply,
  NameNodeReply,
  ReplicaReport,
} from '../messages.ts'
import type { Settings } from '../options.ts'
import type { LocatedBlock } from '../requests.ts'
import type { FileId } from './directories.ts'
import { type Edit, emptyNamespace, type Namespace } from './namespace.ts'

/** A DataNode that a NameNode takes for alive. */
export interface DataNodeDescriptor {
  connection: Connection | null
  heardAt: Micros
  /** The epoch of the Active that it obeyed as it sent its last full report. */
  reportedIn: number
  /** What it has reported; `doomed` is what it has been told to delete. */
  readonly blocks: Record<BlockId, 'kept' | 'doomed'>
  commands: DataNodeCommand[]
  isDecommissioned: boolean
}

/** A reply that waits for the journal, and the last edit that it may tell of. */
export interface HeldReply {
  readonly caller: Caller
  readonly reply: NameNodeReply
  readonly txid: number
}

/** A call to all JournalNodes that waits for a majority. */
export interface QuorumCall {
  readonly type: JournalCall
  readonly round: string
  readonly first: number
  /** How many edits of the segment it brings them to. */
  readonly length: number
  readonly since: Micros
  readonly answers: Record<NodeId, JournalReply>
  readonly replies: readonly HeldReply[]
}

/** The segment of the edit log that a NameNode writes or recovers. */
export interface OpenSegment {
  readonly first: number
  readonly edits: Edit[]
  readonly since: Micros
  /** How many of the edits are to be synced, are synced, and are at each JournalNode. */
  due: number
  synced: number
  readonly written: Record<NodeId, number>
}

/** What a NameNode has done, for properties to follow. */
export type AuditEntry =
  | { readonly type: 'completed'; readonly block: LocatedBlock }
  | { readonly type: 'removed'; readonly id: BlockId }
  | { readonly type: 'acknowledged'; readonly epoch: number; readonly txid: number }
  | {
      readonly type: 'leftSafeMode'
      readonly reported: number
      readonly total: number
      readonly isForced: boolean
    }
  | { readonly type: 'copied'; readonly id: BlockId }

/** A NameNode. Only the first four fields survive a crash; times are of its steady clock. */
export interface NameNode {
  /** How often it has started. */
  starts: number
  /** The last epoch in which it was, or tried to be, the Active. */
  epoch: number
  image: Namespace
  /** The edits since the image, where there are no JournalNodes. */
  edits: Edit[]
  role: 'standby' | 'takingOver' | 'active'
  namespace: Namespace
  /** Whether it has read the log since it started. */
  isLoaded: boolean
  checkpointedAt: Micros
  segment: OpenSegment
  rounds: number
  call: QuorumCall | null
  held: HeldReply[]
  /** `null` once it is over; it has an end once enough blocks are reported. */
  safeMode: { endsAt: Micros | null } | null
  dataNodes: Record<NodeId, DataNodeDescriptor>
  /** The DataNode of each machine. */
  local: Record<string, NodeId>
  /** Where the blocks are: what DataNodes have reported, and nothing else. */
  replicas: Record<BlockId, Record<NodeId, ReplicaReport>>
  /** Where those that are being written are expected to be. */
  pipelines: Record<BlockId, readonly NodeId[]>
  /** When each client last renewed its leases. */
  leases: Record<string, Micros>
  recoveries: Record<FileId, { readonly recoveryId: number; readonly until: Micros }>
  /** The queues of blocks that need a copy, the most urgent first, and in which of them each block counts. */
  lowRedundancy: BlockId[][]
  priorities: Record<BlockId, number>
  /** The copies that were ordered, and are not reported yet. */
  pending: Record<BlockId, { readonly source: NodeId; readonly target: NodeId; readonly until: Micros }[]>
  audit: AuditEntry[]
}

export interface NameNodeSettings extends Settings {
  /** The namespace, and the blocks of each DataNode, as the run begins. */
  readonly image: Namespace
  readonly layout: Readonly<Record<NodeId, readonly Block[]>>
}

export type Timeout = 'monitor' | 'resend'
export type Ctx = Context<HdfsMessage, NameNodeSettings, Timeout>

export const openSegment = (first: number, edits: Edit[], since: Micros): OpenSegment => ({
  first,
  edits,
  since,
  due: edits.length,
  synced: 0,
  written: {},
})

/** What a NameNode has in memory as its process starts. */
export const blankMemory = (): Omit<NameNode, 'starts' | 'epoch' | 'image' | 'edits' | 'audit'> => ({
  role: 'standby',
  namespace: emptyNamespace(),
  isLoaded: false,
  checkpointedAt: 0,
  segment: openSegment(0, [], 0),
  rounds: 0,
  call: null,
  held: [],
  safeMode: { endsAt: null },
  dataNodes: {},
  local: {},
  replicas: {},
  pipelines: {},
  leases: {},
  recoveries: {},
  lowRedundancy: [[], [], [], []],
  priorities: {},
  pending: {},
})

/** Whether it may change the namespace, and give orders. */
export const isInCharge = ({ role, safeMode }: NameNode): boolean => role === 'active' && safeMode === null
