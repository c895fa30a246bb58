import { increment } from '../data/collections.ts'
import { formatValue } from '../data/format.ts'
import { UsageError } from '../kernel/errors.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import type { Predicate } from './predicate.ts'
import type { CheckResult, ClockedNodeView, NodeView } from './property.ts'

/** Integer totals, keyed by name. */
export type Sums = Readonly<Record<string, number>>

/**
 * A predicate over totals across nodes. `getContribution` returns one node's contribution. A name
 * appears in the totals while at least one node contributes it. Only changed nodes are recounted.
 *
 * @throws UsageError during the run if a contribution is not a safe integer.
 * @example
 * // At most one distinct decision.
 * summed(
 *   ({ decision }) => (decision ? { [decision]: 1 } : {}),
 *   (counts) => Object.keys(counts).length <= 1,
 * )
 */
export function summed<State, Counted extends Sums, Result extends CheckResult>(
  getContribution: (state: State, node: ClockedNodeView<State>) => Counted,
  predicate: (sums: Counted) => Result,
): Predicate<State, Result> {
  refuseExtraArgument('summed', 2, arguments)
  const evaluateAll = (states: readonly State[], nodes: readonly NodeView<State>[]) => {
    const totals = new Totals()
    for (const [index, node] of nodes.entries())
      totals.add(getContribution(states[index]!, node as ClockedNodeView<State>), 1)
    return predicate(totals.sums as Counted)
  }
  return Object.assign(evaluateAll, {
    // Creates the incremental evaluator, which receives the indices of the changed nodes.
    follow: (nodes: readonly NodeView<State>[]) => {
      const totals = new Totals()
      const contributions: Record<string, number>[] = nodes.map(() => ({}))
      return (changed: readonly number[]) => {
        for (const index of changed) {
          const node = nodes[index] as ClockedNodeView<State>
          const before = contributions[index]!
          const contribution = getContribution(node.state, node)
          if (totals.updateInPlace(before, contribution)) continue
          contributions[index] = { ...contribution }
          totals.add(contribution, 1)
          totals.add(before, -1)
        }
        return predicate(totals.sums as Counted)
      }
    },
  })
}

function haveSameNames(a: Sums, b: Sums): boolean {
  requireRecord(a)
  let count = 0
  for (const name in a) {
    if (typeof b[name] !== 'number') return false
    count++
  }
  for (const _ in b) count--
  return count === 0
}

class Totals {
  readonly sums: Record<string, number> = {}
  /** The number of nodes that contribute each name. */
  private readonly contributorCounts = new Map<string, number>()

  /**
   * Fast path for a node that contributes the same names as before: updates the totals and
   * `before`. Returns false if the names differ.
   */
  updateInPlace(before: Record<string, number>, contribution: Sums): boolean {
    if (!haveSameNames(contribution, before)) return false
    for (const name in contribution) {
      const amount = contribution[name]!
      if (amount === before[name]) continue
      requireInteger(amount, name)
      this.sums[name]! += amount - before[name]!
      before[name] = amount
    }
    return true
  }

  /** Adds or subtracts one node's contribution. */
  add(contribution: Sums, sign: 1 | -1): void {
    requireRecord(contribution)
    const { sums, contributorCounts } = this
    for (const name of Object.keys(contribution)) {
      const amount = contribution[name]!
      requireInteger(amount, name)
      const count = increment(contributorCounts, name, sign)
      // A name may be that of an inherited field, such as `constructor`.
      if (count > 0) sums[name] = (Object.hasOwn(sums, name) ? sums[name]! : 0) + sign * amount
      else {
        delete sums[name]
        contributorCounts.delete(name)
      }
    }
  }
}

/** Floating-point sums would depend on the order of addition. */
function requireInteger(amount: number, name: string): void {
  if (!Number.isSafeInteger(amount))
    throw new UsageError(
      `Expected summed(…) to be given whole numbers, got ${formatValue(amount)} as ${name}.`,
    )
}

/** A number, `true`, a `Map` or a `Set` has no fields, and so would add nothing. */
function requireRecord(contribution: unknown): void {
  if (
    typeof contribution === 'number' ||
    contribution === true ||
    contribution instanceof Map ||
    contribution instanceof Set
  )
    throw new UsageError(
      `Expected summed(…) to be given a record, such as { total: 1 } or Object.fromEntries(map), got ${formatValue(contribution)}.`,
    )
}
