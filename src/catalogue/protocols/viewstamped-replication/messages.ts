// The messages of viewstamped replication. Sections cite Liskov & Cowling (2012).

import type { LogRequest, LogResponse } from '../../../protocols/problems/replicated-log.ts'
import type { LoggedCommand, Replica } from '../../../protocols/problems/sessions.ts'
import type { MessagesByType } from '../../../simulator/node/context.ts'

/** The replica state after executing the log up to `opNumber` (§5.1). */
export interface Checkpoint {
  readonly opNumber: number
  readonly replica: Replica
}

/** The log from some operation to its end. */
export interface LogSuffix {
  /** Covers the operations that the sender has compacted. */
  readonly checkpoint: Checkpoint | null
  /** The number of the operation before the first entry. */
  readonly after: number
  readonly entries: readonly LoggedCommand[]
}

/** The messages among replicas, as Liskov & Cowling name them. */
export type ViewstampedReplicationMessage =
  LogRequest | LogResponse | ({ readonly viewNumber: number } & MessageBody)

type MessageBody =
  /** Assigns an operation its op-number in the view (§4.1). */
  | {
      readonly type: 'prepare'
      readonly command: LoggedCommand
      readonly opNumber: number
      readonly commitNumber: number
    }
  /**
   * The sender has all operations up to `opNumber`. `round` echoes the round of a Commit message;
   * it is 0 in response to any other message.
   */
  | {
      readonly type: 'prepareOk'
      readonly opNumber: number
      readonly round: number
    }
  /**
   * The primary's heartbeat. A majority of responses to its `round` confirms that it is still the
   * primary.
   */
  | {
      readonly type: 'commit'
      readonly opNumber: number
      readonly commitNumber: number
      readonly round: number
    }
  | { readonly type: 'startViewChange' }
  /**
   * To the new view's primary: the sender's log, and the last view in which its status was normal
   * (§4.2).
   */
  | {
      readonly type: 'doViewChange'
      readonly lastNormalView: number
      readonly log: LogSuffix
      readonly commitNumber: number
    }
  | {
      readonly type: 'startView'
      readonly log: LogSuffix
      readonly commitNumber: number
    }
  /** A lagging replica requests the log after `opNumber` (§5.2). */
  | { readonly type: 'getState'; readonly opNumber: number }
  | {
      readonly type: 'newState'
      readonly log: LogSuffix
      readonly commitNumber: number
    }
  /**
   * A restarted replica requests the full state (§4.3). It must not recover into a view before
   * `viewNumber`.
   */
  | { readonly type: 'recovery'; readonly nonce: number }
  /** Only the primary sends its log. */
  | {
      readonly type: 'recoveryResponse'
      readonly nonce: number
      readonly log: LogSuffix | null
      readonly commitNumber: number
    }

export type Messages = MessagesByType<ViewstampedReplicationMessage>
