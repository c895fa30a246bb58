import { fromKeys, sum } from '../../simulator/data/collections.ts'
import { getField } from '../../simulator/data/kind.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import {
  createMemoryProperty,
  type NodeView,
  type Property,
} from '../../simulator/properties/property.ts'
import {
  type CommitProcess,
  type CommitStep,
  readSteps,
  type StepCursors,
  type TransactionId,
} from './atomic-commit.ts'
import type { Balances } from './machines/bank.ts'
import type { TransactionalResource } from './transactional-resource.ts'

/**
 * A participant's operation on its accounts: `move` adds a signed amount to each account, and
 * `read` reads balances. `f` names the operation, and `by` maps accounts to amounts.
 */
export type LedgerWork =
  | { readonly f: 'move'; readonly by: Readonly<Balances> }
  | { readonly f: 'read'; readonly accounts: readonly string[] }

/**
 * Creates a transactional resource of bank accounts with per-account locks. It votes no on an
 * overdraft.
 */
export function ledger(accounts: Readonly<Balances>): TransactionalResource<Balances, LedgerWork> {
  return {
    initial: () => ({ ...accounts }),
    locks: (work) => (work.f === 'move' ? Object.keys(work.by) : work.accounts),
    /** Whether the participant can vote yes. */
    canPromise(balances, work) {
      if (work.f === 'read')
        return work.accounts.every((account) => getField(balances, account) !== undefined)
      return Object.entries(work.by).every(
        ([account, gain]) => (getField(balances, account) ?? -1) + Math.min(gain, 0) >= 0,
      )
    },
    read: (balances, work) =>
      work.f === 'read' ? fromKeys(work.accounts, (id) => balances[id]!) : null,
    apply(balances, work) {
      if (work.f === 'move')
        for (const [account, gain] of Object.entries(work.by)) balances[account]! += gain
    },
  }
}

/**
 * The total amount of money is constant, and no balance is negative. An in-flight transaction
 * counts in full as soon as any process decides to commit it: amounts that other participants have
 * prepared but not yet applied are added to the balances.
 */
export function moneyConserved(
  processes: readonly CommitProcess[],
  /** Returns a node's balances, or `null` if it has no accounts. */
  balancesOf: (node: NodeView) => Readonly<Balances> | null,
): Property {
  const kinds = processes.map(({ kind }) => kind)
  return createMemoryProperty('money conserved', kinds, {
    memory: (): MoneyTotals => ({
      seen: {},
      held: {},
      expected: 0,
      total: 0,
      promised: {},
      committed: {},
    }),
    observer: () => (totals, _state, node) => {
      const balances = balancesOf(node) ?? {}
      const nodeTotal = sum(Object.values(balances))
      const before = totals.held[node.id]
      totals.held[node.id] = nodeTotal
      // A node's balances at its first observation are its initial balances.
      if (before === undefined) totals.expected += nodeTotal
      totals.total += nodeTotal - (before ?? 0)
      // The node's new votes and decisions.
      const steps = readSteps(processes, node, totals.seen)
      for (const step of steps) totals.total += recordStep(totals, step, node.id)
      const overdrawn = Object.entries(balances).find(([, amount]) => amount < 0)
      if (overdrawn) return `${overdrawn[0]} of ${node.id} holds ${overdrawn[1]}`
      const { total, expected } = totals
      if (total !== expected) return `the total balance is ${total}, expected ${expected}`
      // `null` means that there was nothing to check.
      return steps.length > 0 ? true : null
    },
  })
}

/** The memory of `moneyConserved`: a history variable that the nodes never see. */
interface MoneyTotals {
  seen: StepCursors
  /** The sum of each node's balances. */
  held: Record<NodeId, number>
  /** The sum of all initial balances. */
  expected: number
  /** All balances, plus the committed amounts that participants have not yet applied. */
  total: number
  /** The net amount that each participant has prepared but not yet applied, by transaction. */
  promised: Record<TransactionId, Record<NodeId, number>>
  committed: Record<TransactionId, true>
}

/** Records a vote or decision, and returns the resulting change to `total`. */
function recordStep(totals: MoneyTotals, step: CommitStep, nodeId: NodeId): number {
  const { transaction } = step
  const { promised, committed } = totals
  if (step.type === 'yes') {
    const gains = (promised[transaction] ??= {})
    const before = gains[nodeId] ?? 0
    gains[nodeId] = computeNetGain(step.work)
    return committed[transaction] ? gains[nodeId] - before : 0
  }
  // A decision: the node has applied or discarded its prepared amount.
  const gains = promised[transaction]
  const ownGain = gains?.[nodeId] ?? 0
  if (gains) delete gains[nodeId]
  if (committed[transaction]) return -ownGain
  if (step.type === 'abort') return 0
  committed[transaction] = true
  return sum(Object.values(gains ?? {}))
}

function computeNetGain(work: unknown): number {
  const { f, by } = (work ?? {}) as { readonly f?: string; readonly by?: Readonly<Balances> }
  return f === 'move' ? sum(Object.values(by ?? {})) : 0
}
