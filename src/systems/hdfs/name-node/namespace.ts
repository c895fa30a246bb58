import type { Bytes } from '../../../kernel/bytes.ts'
import type { NodeId } from '../../../node/context.ts'
import type { Block, BlockId } from '../blocks.ts'
import type { HdfsAnswer, LocatedBlock } from '../requests.ts'
import { type Directory, type FileId, filesBelow, link, unlink } from './directories.ts'

/** A file. */
export interface Inode {
  replication: number
  readonly blockSize: Bytes
  readonly blocks: BlockId[]
}

/**
 * How far a block is: `allocated`, without any data, until its first pipeline stands; `committed` once its length is
 * known; `complete` once a DataNode has reported that length, and the file is closed.
 */
export type BlockState = 'allocated' | 'underConstruction' | 'committed' | 'complete'

/** A block in the namespace, which does not say where it is. */
export interface BlockInfo extends Block {
  readonly file: FileId
  readonly state: BlockState
}

/** What the NameNode answers; after `notYet` the client asks again. */
export type CallResult =
  | HdfsAnswer
  | { readonly type: 'notYet' }
  | {
      readonly type: 'opened'
      readonly file: FileId
      readonly replication: number
      readonly blockSize: Bytes
      readonly last: LocatedBlock | null
    }
  | { readonly type: 'allocated'; readonly block: Block; readonly pipeline: readonly NodeId[] }
  | { readonly type: 'stamped'; readonly generationStamp: number; readonly added: readonly NodeId[] }

/** What an image and the edits after it say. */
export interface Namespace {
  lastTxid: number
  /** The last edit that it has of each epoch. */
  readonly lastOfEpoch: Record<number, number>
  lastFile: number
  lastBlock: number
  generationStamp: number
  readonly root: Directory
  readonly files: Record<FileId, Inode>
  readonly blocks: Record<BlockId, BlockInfo>
  /** Who holds the lease of each open file. */
  readonly holders: Record<FileId, string>
  /** The DataNodes that are to be decommissioned. */
  readonly excluded: Record<NodeId, true>
  /** Each client's last call that could change something: asked again, also after a failover, it is answered the same. */
  readonly retryCache: Record<string, { readonly id: number; readonly result: CallResult }>
}

/** A change of the namespace. */
export type NamespaceChange =
  | { readonly type: 'startLogSegment' | 'nextGenerationStamp' }
  | {
      readonly type: 'create'
      readonly path: string
      readonly holder: string
      readonly replication: number
      readonly blockSize: Bytes
    }
  | { readonly type: 'assignLease'; readonly file: FileId; readonly holder: string }
  | { readonly type: 'addBlock' | 'abandonBlock' | 'close'; readonly file: FileId }
  | { readonly type: 'updateBlock'; readonly block: Block; readonly state: BlockState }
  | { readonly type: 'setReplication'; readonly file: FileId; readonly replication: number }
  | { readonly type: 'rename'; readonly path: string; readonly to: string }
  | { readonly type: 'delete'; readonly path: string }
  | { readonly type: 'exclude'; readonly node: NodeId }
  | { readonly type: 'answer'; readonly client: string; readonly id: number; readonly result: CallResult }

/** An entry of the edit log. */
export interface Edit {
  readonly txid: number
  readonly epoch: number
  readonly change: NamespaceChange
}

export const emptyNamespace = (): Namespace => ({
  lastTxid: 0,
  lastOfEpoch: {},
  lastFile: 0,
  lastBlock: 0,
  generationStamp: 1_000,
  root: {},
  files: {},
  blocks: {},
  holders: {},
  excluded: {},
  retryCache: {},
})

export const nextFile = ({ lastFile }: Namespace): FileId => `inode_${lastFile + 1}`

export const nextBlock = ({ lastBlock, generationStamp }: Namespace): Block => ({
  id: `blk_${lastBlock + 1}`,
  generationStamp: generationStamp + 1,
  length: 0,
  bytes: 0,
})

export const blocksOf = ({ files, blocks }: Namespace, file: FileId): BlockInfo[] =>
  files[file]!.blocks.map((id) => blocks[id]!)

export const lastBlockOf = ({ files, blocks }: Namespace, file: FileId): BlockInfo | undefined =>
  blocks[files[file]!.blocks.at(-1) ?? '']

/** Whether its length is known. */
export const isSettled = ({ state }: BlockInfo): boolean => state === 'committed' || state === 'complete'

export function replay(namespace: Namespace, edit: Edit): void {
  namespace.lastTxid = edit.txid
  namespace.lastOfEpoch[edit.epoch] = edit.txid
  change(namespace, edit.change)
}

/** Makes a change that the Active has found to be allowed. */
export function change(namespace: Namespace, what: NamespaceChange): void {
  const { root, files, blocks, holders } = namespace
  switch (what.type) {
    case 'startLogSegment':
      return
    case 'nextGenerationStamp':
      namespace.generationStamp++
      return
    case 'create': {
      const file = nextFile(namespace)
      namespace.lastFile++
      files[file] = { replication: what.replication, blockSize: what.blockSize, blocks: [] }
      holders[file] = what.holder
      link(root, what.path, file)
      return
    }
    case 'assignLease':
      holders[what.file] = what.holder
      return
    case 'addBlock': {
      const block = nextBlock(namespace)
      namespace.lastBlock++
      namespace.generationStamp++
      blocks[block.id] = { ...block, file: what.file, state: 'allocated' }
      files[what.file]!.blocks.push(block.id)
      return
    }
    case 'abandonBlock':
      delete blocks[files[what.file]!.blocks.pop()!]
      return
    case 'updateBlock':
      blocks[what.block.id] = { ...blocks[what.block.id]!, ...what.block, state: what.state }
      return
    case 'close':
      for (const block of incompleteBlocksOf(namespace, what.file))
        blocks[block.id] = { ...block, state: 'complete' }
      delete holders[what.file]
      return
    case 'setReplication':
      files[what.file]!.replication = what.replication
      return
    case 'rename':
      link(root, what.to, unlink(root, what.path))
      return
    case 'delete':
      for (const [, file] of filesBelow(root, what.path)) {
        for (const id of files[file]!.blocks) delete blocks[id]
        delete files[file]
        delete holders[file]
      }
      unlink(root, what.path)
      return
    case 'exclude':
      namespace.excluded[what.node] = true
      return
    case 'answer':
      namespace.retryCache[what.client] = { id: what.id, result: what.result }
      return
    default:
      what satisfies never
  }
}

/** Those that were written since the file was opened. */
export function incompleteBlocksOf({ files, blocks }: Namespace, file: FileId): BlockInfo[] {
  const ids = files[file]!.blocks
  return ids.slice(ids.findLastIndex((id) => blocks[id]!.state === 'complete') + 1).map((id) => blocks[id]!)
}
