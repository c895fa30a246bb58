import { alwaysWithMemory } from '../checkers/always-with-memory.ts'
import type { Property } from '../checkers/property.ts'
import type { NodeId, NodeKind } from '../node/context.ts'
import type { TransactionId } from './atomic-commit.ts'

/** A participant that knows how it stands with each transaction while it is up. */
interface Voting {
  readonly transactions: Readonly<Record<TransactionId, { readonly status: string }>>
}

/**
 * Who has voted is bound by it, though it crashes: who has refused stays with that, and who has promised knows of it (Bernstein,
 * Hadzilacos & Goodman 1987, §7.4). Others may have decided by it.
 */
export function votesBind(kind: NodeKind<Voting>): Property {
  return alwaysWithMemory(
    'votes bind',
    kind,
    () => ({}) as Record<NodeId, Record<TransactionId, 'yes' | 'no'>>,
    (memory, { transactions }, { id, up }) => {
      if (!up) return true
      const votes = (memory[id] ??= {})
      for (const transaction in votes) {
        const status = transactions[transaction]?.status
        if (status === undefined) return `${id} has forgotten how it voted on ${transaction}`
        if (votes[transaction] === 'no' && status !== 'abort')
          return `${id} refused ${transaction}, and now it is ${status} there`
      }
      for (const transaction in transactions)
        votes[transaction] ??= transactions[transaction]!.status === 'abort' ? 'no' : 'yes'
      return true
    },
  )
}
