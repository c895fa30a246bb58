import type { Disconnected } from '../../../node/connection.ts'
import type { MessagesByType, NodeId } from '../../../node/context.ts'
import type { LogRequest, LogResponse } from '../../../problems/replicated-log.ts'
import type { Snapshot, Transaction, Zxid } from './history.ts'

/** How recent the history of a server is. */
export interface Summary {
  readonly currentEpoch: number
  readonly lastZxid: Zxid
}

/** For whom a server is, and how recent that one's history was as the election began. */
export interface Vote extends Summary {
  readonly leader: NodeId
}

/** The messages of Zab by their names there; those of the first line travel alone, all others over connections. */
export type ZabMessage =
  | Notification
  | { readonly type: 'cEpoch'; readonly acceptedEpoch: number }
  | { readonly type: 'newEpoch'; readonly epoch: number }
  /** `currentEpoch` is `null` of a server that has promised the epoch before, perhaps to another: it does not count. */
  | { readonly type: 'ackEpoch'; readonly currentEpoch: number | null; readonly lastZxid: Zxid }
  | { readonly type: 'trunc'; readonly zxid: Zxid }
  | { readonly type: 'snap'; readonly snapshot: Snapshot }
  | { readonly type: 'diff'; readonly transactions: readonly Transaction[] }
  | { readonly type: 'newLeader'; readonly epoch: number }
  | { readonly type: 'ackLd' }
  | { readonly type: 'commitLd'; readonly zxid: Zxid }
  | { readonly type: 'propose'; readonly transaction: Transaction }
  | { readonly type: 'ack'; readonly zxid: Zxid }
  | { readonly type: 'commit'; readonly zxid: Zxid }
  | { readonly type: 'ping' }
  | { readonly type: 'broadcast'; readonly value: unknown }
  /** From a node that has Zab as a part, with what it has made of all that is delivered. */
  | { readonly type: 'takeSnapshot'; readonly held: unknown }
  | Disconnected
  | LogRequest
  | LogResponse

export interface Notification {
  readonly type: 'notification'
  readonly vote: Vote
  readonly electionEpoch: number
  readonly state: 'looking' | 'following' | 'leading'
}

export type Messages = MessagesByType<ZabMessage>
