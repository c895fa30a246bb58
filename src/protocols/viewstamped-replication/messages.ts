import type { MessagesByType } from '../../node/context.ts'
import type { LogRequest, LogResponse } from '../../problems/replicated-log.ts'
import type { LoggedCommand, Replica } from '../../problems/sessions.ts'

/** The log up to an operation, as what it comes to (§5.1). */
export interface Checkpoint {
  readonly opNumber: number
  readonly replica: Replica
}

/** A log from one operation on to its end. */
export interface LogPart {
  /** In place of operations that the sender has forgotten one by one. */
  readonly checkpoint: Checkpoint | null
  /** The number of the operation before the first entry. */
  readonly after: number
  readonly entries: readonly LoggedCommand[]
}

interface OfView {
  readonly viewNumber: number
}

/** The messages among replicas, as Liskov & Cowling name them. */
export type ViewstampedReplicationMessage =
  | LogRequest
  | LogResponse
  /** An operation has a place in the log of the view (§4.1). */
  | (OfView & {
      readonly type: 'prepare'
      readonly command: LoggedCommand
      readonly opNumber: number
      readonly commitNumber: number
    })
  /** The sender has all operations up to `opNumber`; `round` is that of the Commit which this answers, or 0. */
  | (OfView & { readonly type: 'prepareOk'; readonly opNumber: number; readonly round: number })
  /** The primary lives; answers of a majority to its `round` confirm that it still is the primary. */
  | (OfView & {
      readonly type: 'commit'
      readonly opNumber: number
      readonly commitNumber: number
      readonly round: number
    })
  | (OfView & { readonly type: 'startViewChange' })
  /** For the primary of the new view: what the sender has, and in which view it had it (§4.2). */
  | (OfView & {
      readonly type: 'doViewChange'
      readonly lastNormalView: number
      readonly log: LogPart
      readonly commitNumber: number
    })
  | (OfView & { readonly type: 'startView'; readonly log: LogPart; readonly commitNumber: number })
  /** A replica that lags asks for what comes after an operation (§5.2). */
  | (OfView & { readonly type: 'getState'; readonly opNumber: number })
  | (OfView & { readonly type: 'newState'; readonly log: LogPart; readonly commitNumber: number })
  /** A replica that has restarted asks for everything (§4.3); it must not end up before `viewNumber`. */
  | (OfView & { readonly type: 'recovery'; readonly nonce: number })
  /** Only the primary sends its log. */
  | (OfView & {
      readonly type: 'recoveryResponse'
      readonly nonce: number
      readonly log: LogPart | null
      readonly commitNumber: number
    })

export type Messages = MessagesByType<ViewstampedReplicationMessage>
