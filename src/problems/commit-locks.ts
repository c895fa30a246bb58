import { always } from '../checkers/always.ts'
import type { Property } from '../checkers/property.ts'
import type { NodeKind } from '../node/context.ts'
import type { TransactionId } from './atomic-commit.ts'

/** A participant that locks what undecided transactions need. */
interface Locking {
  readonly locks: Readonly<Record<string, TransactionId>>
  readonly transactions: Readonly<Record<TransactionId, { readonly status: string }>>
}

/**
 * Strict two-phase locking (Bernstein, Hadzilacos & Goodman 1987, §3.1) ends with the decision: a lock that is kept longer makes
 * no decision wrong, but has all that need it abort.
 */
export function onlyUndecidedHoldLocks(kind: NodeKind<Locking>): Property {
  return always('only undecided transactions hold locks', kind, (participants) => {
    for (const { locks, transactions } of participants)
      for (const [lock, transaction] of Object.entries(locks)) {
        const status = transactions[transaction]?.status ?? 'unknown'
        if (status !== 'uncertain' && status !== 'committable')
          return `${lock} is locked for ${transaction}, which is ${status}`
      }
    return true
  })
}
