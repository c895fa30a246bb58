import type { LogRequest, LogResponse } from '../../../protocols/problems/replicated-log.ts'
import type { LoggedCommand, Replica } from '../../../protocols/problems/sessions.ts'
import type { Disconnected } from '../../../simulator/node/connection.ts'
import type { Caller, NodeId } from '../../../simulator/node/context.ts'

/** The chain's membership, as decided by the master. */
export interface Configuration {
  /** Increases with each reconfiguration. */
  readonly number: number
  /** From head to tail. */
  readonly chain: readonly NodeId[]
  /** The server that is receiving the history to become the new tail. */
  readonly joining: NodeId | null
  /** The incarnation number of each member. A server that restarted has lost its history. */
  readonly starts: Readonly<Record<NodeId, number>>
}

/** An update that propagates down the chain. */
export interface Update {
  readonly index: number
  readonly entry: LoggedCommand
  /** The client that the tail responds to. */
  readonly caller: Caller
}

/**
 * In CRAQ (chain replication in which any server may read), a read of an object with an uncommitted
 * update. It waits for the tail's version, and is carried in the `versionQuery`, so a lost message
 * leaks no state.
 */
export interface DirtyRead {
  readonly command: unknown
  readonly caller: Caller
  /** The configuration number when the query arrived. */
  readonly number: number
}

export type ChainMessage =
  | LogRequest
  | LogResponse
  | Disconnected
  /** Forwards a client request to the head or the tail. */
  | { readonly type: 'forward'; readonly request: LogRequest; readonly caller: Caller }
  /**
   * A server's heartbeat to the master, with its incarnation number (`starts`) and its
   * configuration's `number`. `needsConfirmation` asks for a `confirm`, because the server may have
   * been removed before it started.
   */
  | {
      readonly type: 'alive'
      readonly starts: number
      readonly number: number
      readonly needsConfirmation?: true
    }
  /**
   * The master's reply to a heartbeat. Unlike `configure`, it cannot predate the server's start.
   */
  | { readonly type: 'confirm'; readonly configuration: Configuration }
  /** From a joining server to the master: it has the full history. */
  | { readonly type: 'ready'; readonly starts: number }
  | { readonly type: 'configure'; readonly configuration: Configuration }
  /**
   * "You are my successor": sent by a predecessor before any updates. The tail has acknowledged all
   * updates up to `acknowledged`.
   */
  | {
      readonly type: 'succeed'
      readonly configuration: Configuration
      readonly acknowledged: number
    }
  | ({ readonly type: 'update' } & Update)
  /** Up the chain: the tail has all updates up to this one. */
  | { readonly type: 'ack'; readonly index: number }
  /** CRAQ: a server with a dirty version asks the tail how much is committed. */
  | { readonly type: 'versionQuery'; readonly read: DirtyRead }
  | { readonly type: 'version'; readonly read: DirtyRead; readonly index: number }
  /** The successor is missing updates that will not be resent, and requests a copy of the state. */
  | { readonly type: 'incomplete' }
  /** The full state, after `applied` updates. */
  | { readonly type: 'copy'; readonly applied: number; readonly replica: Replica }
