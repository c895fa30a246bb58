import type { LogRequest, LogResponse } from '../../../../protocols/problems/replicated-log.ts'
import type { Disconnected } from '../../../../simulator/node/connection.ts'
import type { MessagesByType, NodeId } from '../../../../simulator/node/context.ts'
import type { Snapshot, Transaction, Zxid } from './history.ts'

/** How recent the history of a server is. */
export interface HistorySummary {
  readonly currentEpoch: number
  readonly lastZxid: Zxid
}

/** The proposed leader, and how recent its history was when the election began. */
export interface Vote extends HistorySummary {
  readonly leader: NodeId
}

/**
 * Zab's messages, named as in the paper. Notifications are datagrams; all others use connections.
 */
export type ZabMessage =
  | Notification
  /** CEPOCH: a follower tells its prospective leader the last epoch that it has promised. */
  | { readonly type: 'cEpoch'; readonly acceptedEpoch: number }
  | { readonly type: 'newEpoch'; readonly epoch: number }
  /**
   * `currentEpoch` is `null` if the server had already promised this epoch, possibly to another
   * leader. Such an ack does not count.
   */
  | { readonly type: 'ackEpoch'; readonly currentEpoch: number | null; readonly lastZxid: Zxid }
  | { readonly type: 'trunc'; readonly zxid: Zxid }
  | { readonly type: 'snap'; readonly snapshot: Snapshot }
  | { readonly type: 'diff'; readonly transactions: readonly Transaction[] }
  | { readonly type: 'newLeader'; readonly epoch: number }
  /** ACK-LD acknowledges NEWLEADER; COMMIT-LD then commits the leader's initial history. */
  | { readonly type: 'ackLd' }
  | { readonly type: 'commitLd'; readonly zxid: Zxid }
  | { readonly type: 'propose'; readonly transaction: Transaction }
  | { readonly type: 'ack'; readonly zxid: Zxid }
  | { readonly type: 'commit'; readonly zxid: Zxid }
  | { readonly type: 'ping' }
  | { readonly type: 'broadcast'; readonly value: unknown }
  /**
   * From the node that embeds Zab; `held` is its application state after all delivered
   * transactions.
   */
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
