// Chooses the rows of a summary. A slice that is proved to suffice is printed whole, and a run of
// real code is folded. Ranking is the last resort: for liveness, and for runs that could not be made
// small. Steps that depart from their base come first, and take up to half of the room of a slice.

import { increment, sortBy, sumBy } from '../../../simulator/data/collections.ts'
import { type Analysis, hasRealCode } from '../analysis.ts'
import { foldRows } from '../folding/folding.ts'
import { sortByRelevance } from '../timeline/relevance.ts'
import type { Step } from '../timeline/steps.ts'
import { separateLateReplies } from './call-rows.ts'
import {
  includeDepartures,
  includeSomeDeparture,
  isMarked,
  takeDepartures,
} from './departure-rows.ts'
import { findLivelock } from './livelock.ts'
import type { Row } from './row.ts'
import { listRows, listUnfoldedRows, sortRows } from './rows.ts'
import { listSliceRows } from './slice-rows.ts'

export interface Selection {
  /** In the order of the run. */
  readonly rows: readonly Row[]
  /** The rows that were left out for lack of room, or that concern another key or instance. */
  readonly omitted: readonly Row[]
  /** How many steps no row shows or counts. One omitted row may stand for many. */
  readonly omittedStepCount: number
  /** For a folded run: how many kinds of steps have no row. */
  readonly omittedKindCount?: number
  /** Whether the rows are taken from a slice, which suffices for the failure. */
  readonly isSlice: boolean
  /** Those of `rows` that repeat until the run ends. */
  readonly repeating: readonly Row[]
}

export interface SelectionLimits {
  readonly sliceRowsMax: number
  readonly rankedRowsMax: number
  /** Nothing before this time, in µs, is selected. */
  readonly since?: number
}

const similarRowsMax = 8
const backgroundRowsMax = 6

export function selectRows(analysis: Analysis, limits: SelectionLimits): Selection {
  const { sliceRowsMax, rankedRowsMax, since = 0 } = limits
  const { isSliceProved, isLiveness, subject } = analysis.findings
  const isRecent = ({ at }: Row) => at >= since
  if (isSliceProved) {
    const rows = includeSomeDeparture(listSliceRows(analysis), analysis).filter(isRecent)
    const marked = takeDepartures(rows, sliceRowsMax / 2)
    const parts = partition(rows, [...new Set([...marked, ...rank(rows)])].slice(0, sliceRowsMax))
    return {
      ...parts,
      omittedStepCount: countSteps(parts.omitted),
      isSlice: true,
      repeating: [],
    }
  }
  if (hasRealCode(analysis)) {
    const all = includeDepartures(listUnfoldedRows(analysis), analysis).filter(isRecent)
    const marked = takeDepartures(all, sliceRowsMax / 2)
    const folded = foldRows(all, analysis, sliceRowsMax, (row) => marked.includes(row))
    return {
      ...folded,
      rows: sortRows(separateLateReplies(folded.rows, analysis)),
      omittedStepCount: countSteps(folded.omitted),
      isSlice: false,
      repeating: [],
    }
  }
  const livelock = isLiveness ? findLivelock(analysis, rankedRowsMax / 2) : null
  const repeating = livelock?.rows ?? []
  const all = includeDepartures(listRows(analysis), analysis).filter(isRecent)
  const candidates = all.filter(
    (row) =>
      !(row.kind === 'step' && !row.standsForFault && livelock?.steps.has(row.steps.at(-1)!)),
  )
  const related = candidates.filter(
    (row) => !isMarked(row) && (row.standsForFault || !subject?.unrelated.has(row.steps[0]!)),
  )
  const chosen = [
    ...takeDepartures(candidates, sliceRowsMax / 2),
    ...takeVaried(rank(related), repeating.length > 0 ? rankedRowsMax / 2 : rankedRowsMax),
  ]
  const { rows, omitted } = partition(candidates, chosen.slice(0, sliceRowsMax))
  return {
    rows: sortRows([...rows, ...repeating]),
    omitted: omitted.filter((row) => !isMarked(row)),
    omittedStepCount: countSteps(partition(all, rows).omitted, new Set(livelock?.shown)),
    isSlice: false,
    repeating,
  }
}

/** Idle timers are left out before anything else. */
function rank(rows: readonly Row[]): Row[] {
  return sortBy(sortByRelevance(rows), (row) => {
    if (row.isBackground) return 1
    return row.distance <= 0 ? -1 : 0
  })
}

/**
 * If not all rows fit, a kind of routine step does not get all the room that is left, and idle timers
 * and handshakes get none.
 */
function takeVaried(ranked: readonly Row[], count: number): readonly Row[] {
  const foreground = ranked.filter(({ isBackground }) => !isBackground)
  if (foreground.length <= count)
    return ranked.slice(0, Math.min(count, foreground.length + backgroundRowsMax))
  const counts = new Map<string, number>()
  const isSurplus = ({ shape, distance }: Row) =>
    distance > 0 && increment(counts, shape) > similarRowsMax
  return foreground.filter((row) => !isSurplus(row)).slice(0, count)
}

/** A call or an operation counts as one step, like the row that would print it. */
function countSteps(rows: readonly Row[], shown?: ReadonlySet<Step>): number {
  return sumBy(rows, ({ kind, steps }) =>
    kind === 'step' && steps.length > 0 ? steps.filter((step) => !shown?.has(step)).length : 1,
  )
}

function partition(
  all: readonly Row[],
  chosen: readonly Row[],
): Pick<Selection, 'rows' | 'omitted'> {
  return {
    rows: all.filter((row) => chosen.includes(row)),
    omitted: all.filter((row) => !chosen.includes(row)),
  }
}
