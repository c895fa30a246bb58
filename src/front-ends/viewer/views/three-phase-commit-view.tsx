import { isOpen, type Site } from '../../../protocols/three-phase-commit/site.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { createTransactionTable } from './shared/transaction-table.tsx'

// The cell style `open` is the warning colour, for something pending or out of date.

/**
 * Three-phase commit: each transaction's status at each site. A transaction is open until it is
 * decided, and has a `round` at the site that coordinates it.
 */
export default {
  title: 'Transactions of three-phase commit',
  kinds: ['three-phase-commit'],
  getStatus(state) {
    const transactions = Object.values(state.transactions)
    const open = transactions.find(isOpen)
    if (open) return { role: open.round ? 'coordinates' : open.status, isEmphasized: true }
    return { role: transactions.at(-1)?.status ?? 'idle' }
  },
  Panel: createTransactionTable((state) => Object.keys(state.transactions), describeStatus),
} satisfies ProtocolView<Site>

function describeStatus(state: Site, name: string): [tone: string, text: string] {
  const transaction = state.transactions[name]
  if (transaction === undefined) return ['', '']
  if (!isOpen(transaction))
    return transaction.status === 'commit' ? ['good', '✓ commit'] : ['bad', '✗ abort']
  const { status, round, recovered } = transaction
  const label = status === 'committable' ? 'pre-committed' : '? voted yes'
  if (round) return ['open', `${label}; waits for ${round.awaits}`]
  return ['open', recovered ? `${label}; recovers` : label]
}
