import type { History } from '../../../simulator/checkers/history.ts'
import type { DrawnLinearization } from '../../../simulator/checkers/history-diagram.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'

/**
 * Picks a time for each operation between its invocation and return, in linearization order
 * (Herlihy & Wing 1990). Each is midway through its feasible interval, to spread them out.
 */
export function computeLinearizationPoints(
  { operations }: DrawnLinearization,
  history: History,
  end: Micros,
): { operationIndex: number; text: string; at: number }[] {
  // The latest time at which each operation can take effect and still precede all later ones.
  const latest: Micros[] = []
  for (let index = operations.length - 1; index >= 0; index--) {
    const bound = latest[index + 1] ?? end
    // An operation that never returned is bounded only by its successor.
    const { returnedAt, invokedAt = 0 } = history[operations[index]!.place]!
    latest[index] = Math.max(invokedAt, Math.min(bound, returnedAt ?? bound))
  }
  let earliest = 0
  return operations.map(({ place, text }, index) => {
    const start = Math.max(earliest, history[place]!.invokedAt ?? 0)
    const at = start + Math.max(0, latest[index]! - start) * 0.5
    earliest = at
    return { operationIndex: place, text, at }
  })
}
