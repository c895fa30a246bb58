// Chooses a few rows for a caption or for the feedback on an exercise. These have no room for every kind
// of step, so they get the rows that are nearest to the failure.

import { increment, sortBy } from '../../../simulator/data/collections.ts'
import type { Analysis } from '../analysis.ts'
import { sortByRelevance } from '../timeline/relevance.ts'
import { isMarked, takeDepartures } from './departure-rows.ts'
import type { Row } from './row.ts'

const similarRowsMax = 8
const backgroundRowsMax = 6

/** Steps that depart from their base come first, and take up to half of the room. */
export function excerptSlice(rows: readonly Row[], count: number): Row[] {
  return [...new Set([...takeDepartures(rows, count / 2), ...rank(rows)])].slice(0, count)
}

/**
 * Chooses among the unmarked rows. If not all fit, a kind of routine step does not get all the room
 * that is left, and idle timers get none.
 */
export function excerptRun(rows: readonly Row[], { findings }: Analysis, count: number): Row[] {
  const isRelated = (row: Row) =>
    row.standsForFault || !findings.subject?.unrelated.has(row.steps[0]!)
  const ranked = rank(rows.filter((row) => !isMarked(row) && isRelated(row)))
  const foreground = ranked.filter(({ isBackground }) => !isBackground)
  if (foreground.length <= count)
    return ranked.slice(0, Math.min(count, foreground.length + backgroundRowsMax))
  const counts = new Map<string, number>()
  const isSurplus = ({ shape, distance }: Row) =>
    distance > 0 && increment(counts, shape) > similarRowsMax
  return foreground.filter((row) => !isSurplus(row)).slice(0, count)
}

/** Idle timers are left out before anything else. */
function rank(rows: readonly Row[]): Row[] {
  return sortBy(sortByRelevance(rows), (row) => {
    if (row.isBackground) return 1
    return row.distance <= 0 ? -1 : 0
  })
}
