import { alwaysWithMemory } from '../checkers/always-with-memory.ts'
import type { Property } from '../checkers/property.ts'
import type { NodeId, NodeKind } from '../node/context.ts'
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
  return alwaysWithMemory(
    'votes bind',
    kind,
    () => ({}) as Record<NodeId, Record<TransactionId, 'yes' | 'no'>>,
    // `memory` holds each participant's first vote on each transaction.
    (memory, { transactions }, { id, up }) => {
      if (!up) return true
      const votes = (memory[id] ??= {})
      for (const transaction in votes) {
        const status = transactions[transaction]?.status
        if (status === undefined) return `${id} has forgotten how it voted on ${transaction}`
        if (votes[transaction] === 'no' && status !== 'abort')
          return `${id} voted no on ${transaction}, but now has it as ${status}`
      }
      for (const transaction in transactions)
        votes[transaction] ??= transactions[transaction]!.status === 'abort' ? 'no' : 'yes'
      return true
    },
  )
}
