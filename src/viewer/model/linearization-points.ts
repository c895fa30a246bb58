import type { History } from '../../simulator/checkers/history.ts'
import type { DrawnLinearization } from '../../simulator/checkers/history-diagram.ts'
import type { Micros } from '../../simulator/kernel/time.ts'

/**
 * Picks a time for each operation between its invocation and return, in linearization order
 * (Herlihy & Wing 1990). Each is midway through its feasible interval, to spread them out.
 */
export function computeLinearizationPoints(
  { operations }: DrawnLinearization,
  history: History,
  end: Micros,
) {
  const latest = computeLatestTimes(operations, history, end)
  let earliest = 0
  return operations.map(({ place, text }, index) => {
    const start = Math.max(earliest, history[place]!.invokedAt ?? 0)
    const at = start + Math.max(0, latest[index]! - start) * 0.5
    earliest = at
    return { operationIndex: place, text, at }
  })
}

/** The latest time at which each operation can take effect and still precede all later ones. */
function computeLatestTimes(
  operations: DrawnLinearization['operations'],
  history: History,
  end: Micros,
): number[] {
  let latest = end
  return operations
    .toReversed()
    .map(({ place }) => {
      const { returnedAt, invokedAt = 0 } = history[place]!
      // An operation that never returned is bounded only by its successor.
      latest = Math.max(invokedAt, Math.min(latest, returnedAt ?? latest))
      return latest
    })
    .reverse()
}
