import type { NodeId, NodeKind } from '../../simulator/node/context.ts'
import { always } from '../../simulator/properties/always.ts'
import { validateProperty } from '../../simulator/properties/arguments.ts'
import {
  ChangeCursor,
  withChangeTracking,
} from '../../simulator/properties/changes/change-tracking.ts'
import { createKindProperty, type Property } from '../../simulator/properties/property.ts'
import type { TransactionId } from './atomic-commit.ts'

/** A participant that tracks the status of each transaction while it is up. */
interface VotingParticipant {
  readonly transactions: Readonly<Record<TransactionId, { readonly status: string }>>
}

/**
 * Votes are binding across crashes, because other processes may have acted on them: a participant
 * never changes a no vote and never forgets a yes vote (Bernstein, Hadzilacos & Goodman 1987,
 * §7.4).
 */
export function votesAreBinding(kind: NodeKind<VotingParticipant>): Property {
  validateProperty('alwaysWithMemory', 'votes bind', kind)
  const property = createKindProperty('votes bind', kind, {
    /** Each participant's first vote on each transaction. */
    memory: () => ({}) as Record<NodeId, Record<TransactionId, 'yes' | 'no'>>,
    observer() {
      const cursor = new ChangeCursor()
      return (memory, state, node) => {
        const { id, up } = node
        if (!up) return true
        const { transactions } = state
        const votes = (memory[id] ??= {})
        const isKept = (transaction: TransactionId) =>
          !Object.hasOwn(votes, transaction) ||
          (votes[transaction] === 'no'
            ? transactions[transaction]?.status === 'abort'
            : transactions[transaction]?.status !== undefined)
        const changed = cursor.advance(node, transactions)
        const broken = changed?.every(isKept)
          ? undefined
          : Object.keys(votes).find((transaction) => !isKept(transaction))
        if (broken !== undefined) {
          const status = transactions[broken]?.status
          return status === undefined
            ? `${id} has forgotten how it voted on ${broken}`
            : `${id} voted no on ${broken}, but now has it as ${status}`
        }
        for (const transaction of changed ?? Object.keys(transactions))
          if (Object.hasOwn(transactions, transaction))
            votes[transaction] ??= transactions[transaction]!.status === 'abort' ? 'no' : 'yes'
        return true
      }
    },
  })
  return withTransactionChangeTracking(property, kind)
}

/** Makes a property that reads the `transactions` of a kind of node request their tracking. */
export function withTransactionChangeTracking(
  property: Property,
  { kind }: NodeKind<VotingParticipant>,
): Property {
  return withChangeTracking(property, {
    [kind]: ({ transactions }: VotingParticipant) => transactions,
  })
}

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
