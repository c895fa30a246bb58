import type { KeyVersions, VersionOrders } from '../registers/key-versions.ts'
import type { Refinement } from './choice-solver.ts'
import type { TransactionPoints } from './transaction-points.ts'
import type { VersionComparisons } from './version-comparisons.ts'

/**
 * Creates the solver's check for stale reads (of a version overwritten before the reader began) and
 * for overlapping writers of one key. For each, it adds a choice between the two versions' orders.
 */
export function createStaleReadCheck(
  keys: readonly KeyVersions[],
  points: TransactionPoints,
  comparisons: VersionComparisons,
) {
  // The position of each transaction's begin and commit point in the solver's current topological
  // order.
  const { position } = points.order
  return (orders: VersionOrders): Refinement | null => {
    let isValid = true
    const addOrderChoice = (first: number, second: number) => {
      isValid = false
      // Requesting the literal creates the solver variable for this pair.
      comparisons.getPrecedenceLiteral(first, second)
    }
    for (const [key, { readers }] of keys.entries()) {
      const order = orders[key]!
      for (const [index, writer] of order.entries()) {
        const next = order[index + 1]
        if (next === undefined) break
        // `overwritePoint` is the begin of `next` or, if writers may overlap, its commit.
        if (position[points.commit(writer)]! > position[points.overwritePoint(next)]!)
          addOrderChoice(writer, next)
        for (const reader of readers.get(writer) ?? []) {
          const readerStart = position[points.begin(reader)]!
          for (let later = index + 1; later < order.length; later++) {
            const overwriter = order[later]!
            if (position[points.commit(overwriter)]! > readerStart) break
            if (overwriter !== reader) addOrderChoice(writer, overwriter)
          }
        }
      }
    }
    // This check only adds choices; it rules out no combination of their values (`forbidden`).
    return isValid ? null : { choices: comparisons.takeNewChoices(), forbidden: [] }
  }
}
