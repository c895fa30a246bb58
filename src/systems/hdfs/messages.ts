import type { Disconnected } from '../../node/connection.ts'
import type { MessagesByType, NodeId } from '../../node/context.ts'
import type { Sizes } from '../../node/sizes.ts'
import { type Block, type BlockId, bytesOf, type Packet } from './blocks.ts'
import type { FileId } from './name-node/directories.ts'
import type { CallResult, Edit, Namespace } from './name-node/namespace.ts'
import type { NamespaceRequest, NewFile } from './requests.ts'

/** What only the holder of a file's lease may ask. */
export type WriterCall = { readonly file: FileId } & (
  | { readonly type: 'addBlock'; readonly previous: Block | null; readonly excluded: readonly NodeId[] }
  | { readonly type: 'abandonBlock' }
  | {
      readonly type: 'updateBlockForPipeline'
      readonly pipeline: readonly NodeId[]
      readonly excluded: readonly NodeId[]
      readonly wantsAnother: boolean
    }
  | { readonly type: 'updatePipeline'; readonly block: Block; readonly pipeline: readonly NodeId[] }
  | { readonly type: 'complete'; readonly previous: Block | null }
  | { readonly type: 'releaseLease' }
)

/** What a client asks of the NameNode. */
export type Call =
  | NamespaceRequest
  | WriterCall
  | ({ readonly type: 'create' } & NewFile)
  | { readonly type: 'append'; readonly path: string }
  | { readonly type: 'renewLease' }

/** Whole; being written; or waiting to be recovered, as its DataNode has restarted. */
export type ReplicaState = 'FINALIZED' | 'RBW' | 'RWR'

/** What a DataNode says of a replica. */
export interface ReplicaReport extends Block {
  readonly state: ReplicaState
  readonly isCorrupt: boolean
}

/** What rides on the answer to a heartbeat: the NameNode never calls a DataNode. */
export type DataNodeCommand =
  | { readonly type: 'DNA_REGISTER' }
  | { readonly type: 'DNA_TRANSFER'; readonly block: Block; readonly target: NodeId }
  | { readonly type: 'DNA_INVALIDATE'; readonly block: Block }
  | {
      readonly type: 'DNA_RECOVERBLOCK'
      readonly block: Block
      readonly recoveryId: number
      readonly locations: readonly NodeId[]
    }

/** A piece of the edit log. */
export interface Segment {
  /** The transaction id of its first edit. */
  readonly first: number
  readonly edits: readonly Edit[]
  /** The epoch in which it was written, or accepted in a recovery. */
  readonly epoch: number
  readonly isFinalized: boolean
}

/** The calls that bring a JournalNode the edits of a segment that it lacks. */
export type SegmentWrite = 'startLogSegment' | 'journal' | 'acceptRecovery' | 'finalizeLogSegment'

/** All calls to JournalNodes. */
export type JournalCall = SegmentWrite | 'newEpoch' | 'prepareRecovery' | 'getJournaledEdits'

export interface JournalRequest<Type extends JournalCall = JournalCall> {
  readonly type: Type
  readonly round: string
  readonly epoch: number
  /** The segment that it is about; of `getJournaledEdits`, the first that is wanted. */
  readonly first: number
  readonly edits: readonly Edit[]
}

/** What a JournalNode answers to any call. */
export interface JournalReply {
  readonly type: 'journalReply'
  readonly round: string
  readonly promisedEpoch: number
  readonly isRefused: boolean
  /** It has not heard the writer for so long that the other NameNode should take over. */
  readonly isWriterSilent: boolean
  /** Where its last segment begins; 0 without any. */
  readonly lastSegment: number
  readonly segments: readonly Segment[]
}

/** What the NameNode says only once the journal has all that it rests on. */
export type NameNodeReply =
  /** Without a result, it is not the Active. */
  | {
      readonly type: 'nameNodeReply'
      readonly client: string
      readonly id: number
      readonly epoch: number
      readonly result: CallResult | null
    }
  /** The epoch is 0 unless it is the Active. */
  | { readonly type: 'heartbeatReply'; readonly epoch: number; readonly commands: readonly DataNodeCommand[] }

export type HdfsMessage =
  | Disconnected
  | NameNodeReply
  | {
      readonly type: 'nameNodeCall'
      readonly client: string
      readonly id: number
      /** That of the last Active to answer this client. */
      readonly epoch: number
      readonly call: Call
    }
  // From a DataNode to a NameNode; `epoch` is that of the Active which it obeys.
  | { readonly type: 'registerDatanode'; readonly epoch: number; readonly replicas: readonly ReplicaReport[] }
  | { readonly type: 'blockReport'; readonly epoch: number; readonly replicas: readonly ReplicaReport[] }
  | { readonly type: 'sendHeartbeat' }
  | { readonly type: 'blockReceivedAndDeleted'; readonly id: BlockId; readonly replica: ReplicaReport | null }
  | { readonly type: 'reportBadBlocks'; readonly id: BlockId; readonly replica: ReplicaReport | null }
  | { readonly type: 'commitBlockSynchronization'; readonly block: Block }
  // The pipeline.
  | {
      readonly type: 'writeBlock'
      /** As the NameNode knows its stamp, and as far as it is acknowledged. */
      readonly block: Block
      readonly newStamp: number
      readonly downstream: readonly NodeId[]
      /** Who has no replica yet, and is given one to begin with: `copy`. */
      readonly newcomers: readonly NodeId[]
      readonly copy: readonly Packet[]
    }
  | { readonly type: 'packet'; readonly packet: Packet; readonly isLast: boolean }
  | { readonly type: 'packetWritten'; readonly upstream: string }
  | { readonly type: 'pipelineAck'; readonly failed: NodeId | null }
  // Reading and copying.
  | { readonly type: 'readBlock'; readonly block: Block; readonly isUnderConstruction: boolean }
  | { readonly type: 'blockData'; readonly packets: readonly Packet[] | null }
  | { readonly type: 'checksumError'; readonly id: BlockId }
  | {
      readonly type: 'copyRead'
      readonly block: Block
      readonly packets: readonly Packet[]
      readonly target: NodeId
    }
  | { readonly type: 'transferBlock'; readonly block: Block; readonly packets: readonly Packet[] }
  | { readonly type: 'copyWritten'; readonly block: Block; readonly packets: readonly Packet[] }
  // The recovery of a block.
  | { readonly type: 'initReplicaRecovery'; readonly block: Block; readonly recoveryId: number }
  | { readonly type: 'updateReplicaUnderRecovery'; readonly block: Block }
  | {
      readonly type: 'replicaRecoveryInfo'
      readonly id: BlockId
      readonly recoveryId: number
      readonly isUpdated: boolean
      readonly replica: ReplicaReport | null
    }
  // The edit log.
  | { [Type in JournalCall]: JournalRequest<Type> }[JournalCall]
  | JournalReply
  | { readonly type: 'putImage'; readonly image: Namespace }

export type Messages = MessagesByType<HdfsMessage>

const header = 64

/** Records count as the bytes that they stand for. */
export const sizes: Sizes<HdfsMessage> = {
  writeBlock: ({ copy }) => header + bytesOf(copy),
  packet: ({ packet }) => header + packet.bytes,
  blockData: ({ packets }) => header + bytesOf(packets ?? []),
  transferBlock: ({ block }) => header + block.bytes,
}
