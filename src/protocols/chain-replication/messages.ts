import type { Disconnected } from '../../node/connection.ts'
import type { Caller, MessagesByType, NodeId } from '../../node/context.ts'
import type { LogRequest, LogResponse } from '../../problems/replicated-log.ts'
import type { LoggedCommand, Replica } from '../../problems/sessions.ts'

/** The chain, as the master has it. */
export interface Configuration {
  readonly number: number
  /** From head to tail. */
  readonly chain: readonly NodeId[]
  /** A server that is getting the history, to become the new tail. */
  readonly joining: NodeId | null
  /** With which start each server takes part: one that has started again has lost its history. */
  readonly starts: Readonly<Record<NodeId, number>>
}

/** An update on its way down the chain. */
export interface Update {
  readonly index: number
  readonly entry: LoggedCommand
  /** Whom the tail answers. */
  readonly caller: Caller
}

/** A query that waits for the tail's version. It travels with the question, so that one that is lost leaves nothing behind. */
export interface DirtyRead {
  readonly command: unknown
  readonly caller: Caller
  /** The number of the chain in which it was asked. */
  readonly number: number
}

export type ChainMessage =
  | LogRequest
  | LogResponse
  | Disconnected
  /** A server that has a request for the head, or the tail, passes it on. */
  | { readonly type: 'forward'; readonly request: LogRequest; readonly caller: Caller }
  /** From a server to the master. With `needsConfirmation`, the reply is `confirm`. */
  | {
      readonly type: 'alive'
      readonly starts: number
      readonly number: number
      readonly needsConfirmation?: true
    }
  /** Unlike `configure`, this cannot be older than the server's start. */
  | { readonly type: 'confirm'; readonly configuration: Configuration }
  /** From a new server to the master: it has the history. */
  | { readonly type: 'ready'; readonly starts: number }
  | { readonly type: 'configure'; readonly configuration: Configuration }
  /** To a successor, before the updates: the tail has acknowledged all up to `acknowledged`. */
  | { readonly type: 'succeed'; readonly configuration: Configuration; readonly acknowledged: number }
  | ({ readonly type: 'update' } & Update)
  /** Up the chain: the tail has all updates up to this one. */
  | { readonly type: 'ack'; readonly index: number }
  /** CRAQ: a server with a dirty version asks the tail how much is committed. */
  | { readonly type: 'versionQuery'; readonly read: DirtyRead }
  | { readonly type: 'version'; readonly read: DirtyRead; readonly index: number }
  /** The successor lacks updates that nobody will send again, and wants a copy of what they have come to. */
  | { readonly type: 'incomplete' }
  | { readonly type: 'copy'; readonly applied: number; readonly replica: Replica }

export type Messages = MessagesByType<ChainMessage>
