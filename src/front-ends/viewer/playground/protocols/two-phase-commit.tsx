import type { Coordinator } from '../../../../protocols/two-phase-commit/coordinator.ts'
import type { TwoPhaseCommitMessage } from '../../../../protocols/two-phase-commit/messages.ts'
import type { Participant } from '../../../../protocols/two-phase-commit/participant.ts'
import { sumBy } from '../../../../simulator/data/collections.ts'
import { isObject } from '../../../../simulator/data/kind.ts'
import { type GridRow, StateGrid } from '../../views/shared/state-grid.tsx'
import view from '../../views/two-phase-commit-view.tsx'
import type { ProtocolDrawing } from './protocol-drawing.ts'

export const twoPhaseCommitDrawing: ProtocolDrawing<
  Coordinator | Participant,
  TwoPhaseCommitMessage
> = {
  kinds: view.kinds,
  legend: 'Numbers: balances. Padlock: a locked account. Dots: yes votes.',
  describeNode({ state }) {
    if ('voting' in state) {
      const [voting] = Object.values(state.voting)
      return {
        status: { isEmphasized: false },
        votes: voting?.participants.map((id) => voting.yes.includes(id)),
      }
    }
    const balances = listBalances(state)
    return {
      detail: balances.length > 0 ? String(sumBy(balances, ([, balance]) => balance)) : '',
      isLocked: Object.keys(state.locks ?? {}).length > 0,
    }
  },
  describeMessage(message) {
    if (message.type === 'yes' || message.type === 'no')
      return { isGranted: message.type === 'yes' }
    if (message.type !== 'voteReq') return {}
    return {
      label: ['voteReq', ...Object.values(getAmounts(message.work)).map(formatAmount)].join(' '),
    }
  },
  Panel({ nodes }) {
    const rows = nodes.flatMap(({ up, state }) =>
      'voting' in state ? [] : listAccountRows(state, up),
    )
    return (
      <>
        {rows.length > 0 && (
          <StateGrid headings={['Account', 'balance', 'if committed', 'locked by']} rows={rows} />
        )}
        <view.Panel nodes={nodes} />
      </>
    )
  },
}

function listAccountRows(bank: Participant, up: boolean): GridRow[] {
  return listBalances(bank).map(([id, balance]) => {
    const holder = bank.locks[id]
    if (holder === undefined) return { id, up, cells: [balance, '', ''] }
    const transaction = bank.transactions[holder]
    const amount = transaction?.status === 'uncertain' && getAmounts(transaction.work)[id]
    return { id, up, cells: [balance, amount ? formatAmount(amount) : '', [holder, 'open']] }
  })
}

/** The accounts of a `ledger`; none for another resource. */
function listBalances({ database }: Participant): [account: string, balance: number][] {
  return listNumericEntries(database)
}

/** What a participant's share of a transaction adds to each account. */
function getAmounts(work: unknown): Readonly<Record<string, number>> {
  return isObject(work) && 'by' in work ? Object.fromEntries(listNumericEntries(work.by)) : {}
}

/** The entries of a record of numbers; none for any other value. */
function listNumericEntries(record: unknown): [string, number][] {
  const entries = isObject(record) ? Object.entries(record) : []
  return entries.every(([, value]) => typeof value === 'number') ? entries : []
}

function formatAmount(amount: number): string {
  return amount < 0 ? `−${-amount}` : `+${amount}`
}
