import type { NodeId } from '../../simulator/node/context.ts'
import type { CommitRequest, CommitResponse, TransactionId } from '../problems/atomic-commit.ts'

/**
 * The messages of three-phase commit (Bernstein, Hadzilacos & Goodman 1987, §7.5). `work` is the
 * recipient's operations, `result` what they read, and `up` the sites that the sender believes have
 * not failed.
 */
export type ThreePhaseCommitMessage =
  | CommitRequest
  | CommitResponse
  | {
      readonly type: 'voteReq'
      readonly transaction: TransactionId
      readonly participants: readonly NodeId[]
      readonly work: unknown
    }
  | { readonly type: 'yes'; readonly transaction: TransactionId; readonly result: unknown }
  | { readonly type: 'no'; readonly transaction: TransactionId }
  | { readonly type: 'preCommit'; readonly transaction: TransactionId }
  | { readonly type: 'ack'; readonly transaction: TransactionId }
  | { readonly type: 'commit'; readonly transaction: TransactionId }
  | { readonly type: 'abort'; readonly transaction: TransactionId }
  /**
   * Tells the first site in the sender's UP set (`up`: the sites that it believes have not failed)
   * that it is the new coordinator.
   */
  | {
      readonly type: 'elected'
      readonly transaction: TransactionId
      readonly up: readonly NodeId[]
    }
  /** An elected coordinator asks a site for its `state`. */
  | {
      readonly type: 'stateReq'
      readonly transaction: TransactionId
      readonly up: readonly NodeId[]
    }
  | {
      readonly type: 'state'
      readonly transaction: TransactionId
      readonly status: UndecidedStatus
      readonly up: readonly NodeId[]
    }
  /**
   * Broadcast by a recovered site that does not know the decision: it reports its logged state and
   * requests the decision.
   */
  | {
      readonly type: 'recovered'
      readonly transaction: TransactionId
      readonly status: UndecidedStatus
      readonly up: readonly NodeId[]
    }

/** Voted yes; `committable` if it also knows that all others did (a pre-commit was received). */
export type UndecidedStatus = 'uncertain' | 'committable'

/** A site's state for an undecided transaction, as reported to other sites. */
export interface SiteReport {
  status: UndecidedStatus
  up: readonly NodeId[]
}
