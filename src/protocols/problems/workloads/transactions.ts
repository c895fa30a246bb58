// Generators of distributed transactions. As in Jepsen, `f` names an operation.

import type { ListAppend, Transaction } from '../../../simulator/checkers/isolation/transaction.ts'
import { groupBy, mapValues } from '../../../simulator/data/collections.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import type { LedgerWork } from '../ledger.ts'
import type { BankInput } from '../machines/bank.ts'
import type { TransactionWorkload } from './transaction-client.ts'

/**
 * Transfers between accounts on different participants, with occasional reads of all balances.
 * @throws UsageError for fewer than two accounts.
 */
export function transfers(
  /** The accounts that each participant holds. */
  accountsOf: Readonly<Record<NodeId, readonly string[]>>,
  /**
   * The maximum amount of one transfer.
   * @defaultValue 20
   */
  most = 20,
): TransactionWorkload<BankInput> {
  is.record(is.list(is.name()))(accountsOf, 'accounts of transferTransactions(…)')
  is.integer()(most, 'most of transferTransactions(…)')
  const participantByAccount = new Map(
    Object.entries(accountsOf).flatMap(([node, accounts]) =>
      accounts.map((id) => [id, node] as const),
    ),
  )
  const accounts = [...participantByAccount.keys()]
  if (accounts.length < 2)
    throw invalid(
      `Expected transferTransactions({ … }) between two accounts or more, got ${accounts.length}.`,
    )
  return {
    name: 'transfers',
    next(random) {
      // With probability 1/4.
      if (random.chance(1, 4)) return { f: 'read' }
      const [from, to] = random.sample(accounts, 2) as [string, string]
      return { f: 'transfer', from, to, amount: random.int(1, most) }
    },
    // Splits the transaction by participant. A `move` adds the signed amounts in `by` to accounts.
    work(input): Readonly<Record<NodeId, LedgerWork>> {
      if (input.f === 'read')
        return mapValues(accountsOf, (nodeAccounts) => ({ f: 'read', accounts: nodeAccounts }))
      const { from, to, amount } = input
      const source = participantByAccount.get(from)!
      const target = participantByAccount.get(to)!
      if (source === target)
        return { [source]: { f: 'move', by: { [from]: -amount, [to]: amount } } }
      return {
        [source]: { f: 'move', by: { [from]: -amount } },
        [target]: { f: 'move', by: { [to]: amount } },
      }
    },
    output: ({ f }, results) =>
      f === 'read' ? Object.assign({}, ...Object.values(results)) : true,
  }
}

/**
 * Transactions of two micro-operations, each a read or an append of a unique value. Keys k1, k2, …
 * are assigned to the participants round-robin.
 */
export function listAppendTransactions(
  participants: readonly NodeId[],
  keys = 4,
): TransactionWorkload<Transaction<ListAppend>> {
  const getParticipant = ([, key]: ListAppend) =>
    participants[(Number(String(key).slice(1)) - 1) % participants.length]!
  const drawMicroOperation = (random: Random, client: NodeId, suffix: string): ListAppend => {
    const key = `k${random.int(1, keys)}`
    return random.chance(1, 2) ? ['r', key, null] : ['append', key, `${client}.${suffix}`]
  }
  return {
    name: 'list-append transactions',
    next: (random, client, number) => ({
      f: 'txn',
      value: [
        drawMicroOperation(random, client, `${number}a`),
        drawMicroOperation(random, client, `${number}b`),
      ],
    }),
    work: ({ value }) => Object.fromEntries(groupBy(value, getParticipant)),
    // Merges the participants' results back into the order of the micro-operations.
    output({ value }, results) {
      const remainingResults = mapValues(results, (list) => [...(list as ListAppend[])])
      return value.map((operation) => remainingResults[getParticipant(operation)]!.shift()!)
    },
  }
}
