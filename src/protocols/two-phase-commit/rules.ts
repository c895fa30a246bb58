import type { NodeId } from '../../simulator/node/context.ts'
import type { CommitStep, TransactionId } from '../problems/atomic-commit.ts'
import { type DtLog, force } from './log.ts'

/**
 * A record in the coordinator's transaction log (`DtLog`). Presumed abort (Mohan, Lindsay &
 * Obermarck 1986, §3.1): without a commit record, a transaction has aborted.
 */
export type CoordinatorRecord =
  | { type: 'commit'; transaction: TransactionId; participants: readonly NodeId[] }
  | { type: 'abort'; transaction: TransactionId }
  /** All participants have acknowledged the commit, so the transaction can be forgotten. */
  | { type: 'end'; transaction: TransactionId }

/** The rules of two-phase commit that planted bugs override. */
export interface TwoPhaseCommitRules {
  /** Logs the decision to commit, which must be on stable storage before it is sent. */
  readonly logCommit: (site: DtLog<CoordinatorRecord>, record: CoordinatorRecord) => void
  /** Logs a yes vote, which must be on stable storage before it is sent. */
  readonly logYes: (site: DtLog<CommitStep>, record: CommitStep) => void
  /** Whether a participant that has voted yes may abort unilaterally. */
  readonly mayAbortAlone: () => boolean
}

export const rules: TwoPhaseCommitRules = {
  // `force` writes the record to disk before any message is sent.
  logCommit: force,
  logYes: force,
  mayAbortAlone: () => false,
}
