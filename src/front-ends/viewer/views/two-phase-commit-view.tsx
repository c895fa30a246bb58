import type { Coordinator } from '../../../protocols/two-phase-commit/coordinator.ts'
import type { Participant } from '../../../protocols/two-phase-commit/participant.ts'
import type { ProtocolView } from './shared/protocol-view.ts'
import { createTransactionTable } from './shared/transaction-table.tsx'

/** Only the coordinator has `voting`. */
type Site = Coordinator | Participant

/**
 * Two-phase commit: each transaction's status at each site. The style `open` marks a cell as
 * pending.
 */
export default {
  title: 'Transactions of two-phase commit',
  kinds: ['coordinator', 'participant'],
  getStatus(state) {
    if ('voting' in state) {
      if (Object.keys(state.voting).length > 0) return { role: 'voting', isEmphasized: true }
      const isCommitting = Object.keys(state.committed).length > 0
      return { role: isCommitting ? 'committing' : 'idle', isEmphasized: isCommitting }
    }
    const transactions = Object.values(state.transactions)
    if (transactions.some(({ status }) => status === 'uncertain'))
      return { role: 'uncertain', isEmphasized: true }
    return { role: transactions.at(-1)?.status ?? 'idle' }
  },
  Panel: createTransactionTable(listTransactions, describeStatus),
} satisfies ProtocolView<Site>

function listTransactions(state: Site): string[] {
  if (!('voting' in state)) return Object.keys(state.transactions)
  const logged = [...state.log, ...state.tail].map(({ transaction }) => transaction)
  return [...logged, ...Object.keys(state.voting), ...Object.keys(state.committed)]
}

/** A transaction's status at a site, as a CSS class and text. */
function describeStatus(state: Site, transaction: string): [tone: string, text: string] {
  if ('voting' in state) {
    const voting = state.voting[transaction]
    if (voting) return ['open', `${voting.yes.length} of ${voting.participants.length} voted yes`]
    const unacknowledged = state.committed[transaction]
    if (unacknowledged) return ['good', `commit; waits for ${unacknowledged.join(' ')}`]
    const last = [...state.log, ...state.tail].findLast(
      (record) => record.transaction === transaction,
    )
    if (last === undefined) return ['', '']
    return last.type === 'abort' ? ['bad', '✗ abort'] : ['good', '✓ commit, done']
  }
  const record = state.transactions[transaction]
  if (record === undefined) return ['', '']
  if (record.status === 'uncertain') return ['open', '? voted yes']
  return record.status === 'commit' ? ['good', '✓ commit'] : ['bad', '✗ abort']
}
