import type { Bytes } from '../../../kernel/bytes.ts'
import type { Micros } from '../../../kernel/time.ts'
import type { Caller, Connection, Context, NodeId } from '../../../node/context.ts'
import type { Backlog, Block, Packet } from '../blocks.ts'
import type { Call, HdfsMessage } from '../messages.ts'
import type { FileId } from '../name-node/directories.ts'
import type { HdfsAnswer, HdfsClientOptions, HdfsRequest, LocatedBlock } from '../requests.ts'

/** The block that a client is writing, and the DataNodes that it goes through. */
export interface Pipeline {
  /** With the stamp that the NameNode knows, and as far as it is acknowledged. */
  block: Block
  /** As far as it is sent. */
  sent: Block
  newStamp: number
  nodes: readonly NodeId[]
  /** Those of them that are not known to have a replica yet. */
  newcomers: readonly NodeId[]
  /** Whether the NameNode has heard that a pipeline stood: until then the block is empty, and can be abandoned. */
  isBegun: boolean
  isSetUp: boolean
  connection: Connection | null
  readonly unacknowledged: { readonly packet: Packet; readonly isLast: boolean }[]
  /** Since when it waits for an acknowledgement. */
  since: Micros
}

/** A file that a client has open. */
export interface OutputStream {
  readonly path: string
  /** `null` until the NameNode has opened it. */
  inode: { readonly file: FileId; readonly replication: number; readonly blockSize: Bytes } | null
  /** It waits for the NameNode, and does nothing else meanwhile. */
  isCalling: boolean
  readonly backlog: Backlog
  /** How many records were written, were sent, and are acknowledged. */
  written: number
  sent: number
  acknowledged: number
  /** Who waits until the file is open and so many records are acknowledged, and who until it is closed. */
  readonly flushes: { readonly caller: Caller; readonly records: number }[]
  closer: Caller | null
  /** It was flushed or appended to, so that others count on its last block. */
  isReliedOn: boolean
  pipeline: Pipeline | null
  /** The last block that is whole. */
  previous: Block | null
  /** The DataNodes that have failed it. */
  excluded: readonly NodeId[]
}

/** A read under way, one block after the other. */
export interface InputStream {
  readonly caller: Caller
  readonly locate: Call
  file: FileId | null
  blocks: readonly LocatedBlock[]
  /** Who has served each block so far, and what. */
  readonly from: NodeId[]
  readonly packets: Packet[]
  /** The holders of the next block that are still to be tried, the nearest first. */
  untried: NodeId[]
  /** How often all holders of a block have failed. */
  failures: number
  since: Micros
}

/** A call to the NameNode, and who gets its result. */
export interface PendingCall {
  readonly call: Call
  readonly asker:
    | { readonly caller: Caller }
    | { readonly path: string }
    | { readonly input: InputStream }
    | null
  /** How often it has been put off. */
  readonly delays: number
}

/** The client library; a crash takes all of it, and the leases with it. */
export interface HdfsClient {
  /** Under which it holds leases: another after each restart. */
  name: string
  /** Which NameNode it takes for the Active, by its place in `nameNodes`. */
  nameNode: number
  /** That of the last Active to answer it. */
  epoch: number
  /** The id of the first of `calls`, which is under way. */
  callId: number
  readonly calls: PendingCall[]
  readonly postponed: Record<string, PendingCall>
  postponements: number
  renewedAt: Micros
  readonly outputs: Record<string, OutputStream>
  /** The file that each connection to a pipeline is for. */
  readonly paths: Record<Connection, string>
  readonly inputs: Record<Connection, InputStream>
  /** The DataNodes that failed the last read from them, and are tried last. */
  readonly suspects: Record<NodeId, true>
  isWatching: boolean
}

export type Message = HdfsMessage | HdfsRequest | HdfsAnswer
export type Timeout = 'retry' | 'postponed' | 'watch'
export type Ctx = Context<Message, HdfsClientOptions, Timeout>

/** One timer looks after all deadlines and the leases, as long as there are any. */
export function keepWatch(state: HdfsClient, ctx: Ctx): void {
  const { heartbeat, softLimit } = ctx.options
  if (!state.isWatching) ctx.after(Math.min(heartbeat, Math.ceil(softLimit / 4)), 'watch')
  state.isWatching = true
}
