import { always } from '../simulator/checkers/always.ts'
import type { Property } from '../simulator/checkers/property.ts'
import type { NodeKind } from '../simulator/node/context.ts'
import type { TransactionId } from './atomic-commit.ts'

/** A participant that holds locks for undecided transactions. */
interface LockingParticipant {
  readonly locks: Readonly<Record<string, TransactionId>>
  readonly transactions: Readonly<Record<TransactionId, { readonly status: string }>>
}

/**
 * Under strict two-phase locking (Bernstein, Hadzilacos & Goodman 1987, §3.1), the decision
 * releases the locks. A leaked lock does not violate atomicity, but aborts every transaction that
 * needs it.
 */
export function onlyUndecidedHoldLocks(kind: NodeKind<LockingParticipant>): Property {
  return always('only undecided transactions hold locks', kind, (participants) => {
    for (const { locks, transactions } of participants)
      for (const [lock, transaction] of Object.entries(locks)) {
        const status = transactions[transaction]?.status ?? 'unknown'
        // The undecided statuses: voted yes, and (in three-phase commit) pre-committed.
        if (status !== 'uncertain' && status !== 'committable')
          return `${lock} is locked for ${transaction}, which is ${status}`
      }
    return true
  })
}
