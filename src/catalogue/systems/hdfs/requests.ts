import type { Bytes } from '../../../simulator/kernel/bytes.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import type { Block } from './blocks.ts'

/** Options of `hdfsClient`; pass `hdfsCluster(…).client`. Times are in µs. */
export interface HdfsClientOptions {
  readonly nameNodes: readonly NodeId[]
  readonly packetSize: Bytes
  /** The cluster's heartbeat interval, which also scales the client's retry delays. */
  readonly heartbeat: Micros
  /** How long the client waits for a silent DataNode. */
  readonly timeout: Micros
  /** Time without renewal after which another client may take over a lease. */
  readonly softLimit: Micros
}

/** A block, and the DataNodes that the NameNode believes to have it. */
export interface LocatedBlock extends Block {
  readonly locations: readonly NodeId[]
  /** The block is being written, so only its DataNodes know its length. */
  readonly isUnderConstruction: boolean
}

/** A file as the NameNode knows it; an open one may be longer. */
export interface FileStatus {
  readonly path: string
  readonly bytes: Bytes
  /** Number of records. */
  readonly length: number
  readonly isOpen: boolean
}

/**
 * Records (any plain data) and their simulated total size, which defaults to the size of their
 * JSON.
 */
export interface Records {
  readonly records: readonly unknown[]
  readonly bytes?: Bytes
}

/** A file to create. An existing file is replaced only with `overwrite`. */
export interface NewFile {
  readonly path: string
  readonly replication?: number
  readonly overwrite?: boolean
}

/** Requests that involve only the NameNode. */
export type NamespaceRequest =
  | { readonly type: 'locate'; readonly path: string; readonly block?: number }
  | { readonly type: 'list'; readonly path: string }
  | { readonly type: 'rename'; readonly path: string; readonly to: string }
  | { readonly type: 'delete'; readonly path: string }
  | { readonly type: 'setReplication'; readonly path: string; readonly replication: number }
  | { readonly type: 'recoverLease'; readonly path: string }
  | { readonly type: 'decommission'; readonly node: NodeId }
  | { readonly type: 'leaveSafeMode' }

/**
 * A request to `hdfsClient`. `put` combines `create`, `write` and `close`; `block` is a zero-based
 * index.
 */
export type HdfsRequest =
  | NamespaceRequest
  | { readonly type: 'read'; readonly path: string; readonly block?: number }
  | ({ readonly type: 'put' } & NewFile & Records)
  | ({ readonly type: 'create' } & NewFile)
  | { readonly type: 'append'; readonly path: string }
  | ({ readonly type: 'write'; readonly path: string } & Records)
  | { readonly type: 'hflush'; readonly path: string }
  | { readonly type: 'close'; readonly path: string }

/**
 * Why a request was refused. After `leaseLost` or `pipelineFailed`, unflushed records may or may
 * not be in the file.
 */
export type HdfsRefusal =
  'notFound' | 'exists' | 'leaseHeld' | 'leaseLost' | 'notOpen' | 'blockMissing' | 'pipelineFailed'

/** The response to a request. `from` lists the DataNode that served each block. */
export type HdfsAnswer =
  | { readonly type: 'done' }
  | { readonly type: 'located'; readonly file: string; readonly blocks: readonly LocatedBlock[] }
  | { readonly type: 'listed'; readonly files: readonly FileStatus[] }
  | {
      readonly type: 'records'
      readonly records: readonly unknown[]
      readonly bytes: Bytes
      readonly from: readonly NodeId[]
    }
  | { readonly type: 'refused'; readonly why: HdfsRefusal }

export const done = { type: 'done' } as const

export const refused = (
  why: HdfsRefusal,
): { readonly type: 'refused'; readonly why: HdfsRefusal } => ({ type: 'refused', why }) as const
