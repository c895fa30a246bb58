// Chooses the rows of a summary. A slice that is proved to suffice is printed whole, if it fits. Any
// other list of steps is folded. Steps that depart from their base, and then the commands of
// state machines, take up to half of the room.

import { sumBy } from '../../../simulator/data/collections.ts'
import { type Analysis, hasFoldedGroups, hasRealCode } from '../analysis.ts'
import { type FoldedRows, foldByKey, foldRows, foldSeries } from '../folding/folding.ts'
import { isRouting, type Step } from '../timeline/steps.ts'
import { listAftermath } from './aftermath.ts'
import { separateLateReplies } from './call-rows.ts'
import { includeDepartures, includeSomeDeparture, takeDepartures } from './departure-rows.ts'
import { findLivelock } from './livelock.ts'
import type { Row } from './row.ts'
import { listUnfoldedRows, sortRows } from './rows.ts'
import { listSliceRows } from './slice-rows.ts'
import { createStepRow } from './step-rows.ts'

export interface Selection extends FoldedRows {
  /** Whether the rows are taken from a slice, which suffices for the failure. */
  readonly isSlice: boolean
  /** Those of `rows` that repeat until the run ends. */
  readonly repeating: readonly Row[]
}

export interface SelectionLimits {
  readonly rowsMax: number
  /** Nothing before this time, in µs, is selected. */
  readonly since?: number
  /** Whether a long series of similar rows is folded even in a slice that fits. */
  readonly foldsSeries?: boolean
}

/** The most rows for one round of an exchange that repeats. */
const roundRowsMax = 18
/** A protocol with many kinds of steps gets up to this multiple of the room, so that none is hidden. */
const overflowMax = 2
/** A system on shipped protocols gets that room in steps of this share. */
const growthShare = 1 / 10
/** This share of the rows goes to the end of a slice that is too long. */
const sliceEndShare = 1 / 3
/** An unfolded slice of real code may have this many more rows than the folded run. */
const unfoldingRowsMax = 10

export function selectRows(analysis: Analysis, limits: SelectionLimits): Selection {
  if (hasRealCode(analysis)) return selectForRealCode(analysis, limits)
  if (analysis.findings.slice) return selectFromSlice(analysis, limits)
  return foldRun(analysis, limits)
}

/**
 * A slice replaces the folded run only if it leaves out steps, and could be folded to as few rows.
 * It is unfolded if that adds few rows, because any of its steps may be the faulty one.
 */
function selectForRealCode(analysis: Analysis, limits: SelectionLimits): Selection {
  const folded = foldRun(analysis, limits)
  if (!analysis.findings.slice) return folded
  const sliced = selectFromSlice(analysis, { ...limits, rowsMax: folded.rows.length })
  const countUnfolded = ({ rows, omitted }: Selection) =>
    omitted.length + sumBy(rows, ({ repetitions = [] }) => 1 + repetitions.length)
  const fits = sliced.omitted.length === 0
  const isShorter = fits && countUnfolded(sliced) < countUnfolded(folded)
  if (!isShorter) return folded
  const whole = selectFromSlice(analysis, limits)
  return whole.rows.length <= folded.rows.length + unfoldingRowsMax ? whole : sliced
}

function selectFromSlice(
  analysis: Analysis,
  { rowsMax, since = 0, foldsSeries }: SelectionLimits,
): Selection {
  const { routing, others: all } = separateRouting(
    includeSomeDeparture(listSliceRows(analysis), analysis).filter(({ at }) => at >= since),
    analysis,
  )
  const choose = () => {
    const whole = foldsSeries
      ? foldSeries(all, analysis)
      : { rows: all, omitted: [], omittedKindCount: 0 }
    if (whole.rows.length + routing.length <= rowsMax) return whole
    const end = all
      .slice(-sliceEndShare * rowsMax)
      .reverse()
      .map((row) => [row])
    return fold(all, analysis, rowsMax, [...listAftermath(all, analysis), ...end], routing.length)
  }
  const chosen = choose()
  const rows = routing.length > 0 ? sortRows([...routing, ...chosen.rows]) : chosen.rows
  return { ...chosen, rows, isSlice: true, repeating: [] }
}

function foldRun(analysis: Analysis, { rowsMax, since = 0 }: SelectionLimits): Selection {
  const isProtocol = !hasRealCode(analysis)
  const livelock =
    isProtocol && analysis.findings.isLiveness ? findLivelock(analysis, roundRowsMax) : null
  const repeating = livelock?.rows ?? []
  const all = includeDepartures(listUnfoldedRows(analysis), analysis).filter(
    ({ at }) => at >= since,
  )
  const { routing, others: rest } = separateRouting(
    omitSteps(all, new Set(livelock?.shown), analysis),
    analysis,
  )
  const landmarks = isProtocol ? listAftermath(rest, analysis) : []
  const remaining = repeating.length > 0 ? omitRetries(analysis) : analysis
  const folded = fold(rest, remaining, rowsMax, landmarks, repeating.length + routing.length)
  return {
    ...folded,
    rows: sortRows([...routing, ...separateLateReplies(folded.rows, analysis), ...repeating]),
    isSlice: false,
    repeating,
  }
}

/** @param reserved How many rows are printed besides these. */
function fold(
  rows: readonly Row[],
  analysis: Analysis,
  rowsMax: number,
  landmarks: readonly Row[][],
  reserved = 0,
): FoldedRows {
  const commands = rows.filter(({ steps }) => analysis.services?.commands.has(steps[0]!))
  const countMax = (hasRealCode(analysis) ? 1 : overflowMax) * rowsMax - reserved
  // The kinds of a whole system seldom fit, and the room that they do not need would be filled.
  const growth = hasFoldedGroups(analysis) ? Math.ceil(rowsMax * growthShare) : rowsMax
  for (let count = rowsMax - reserved; ; count = Math.min(count + growth, countMax)) {
    const marked = takeDepartures(rows, count / 2)
    const room = Math.floor(count / 2) - marked.length
    const forced = new Set([...marked, ...commands.slice(Math.max(0, commands.length - room))])
    const folded = foldRows(rows, analysis, count, (row) => forced.has(row), landmarks)
    if (count >= countMax || (folded.omitted.length === 0 && commands.length <= room)) return folded
  }
}

/** The steps in which a node only passes a request to its part share a row for each handler and part. */
function separateRouting(
  rows: readonly Row[],
  analysis: Analysis,
): Record<'routing' | 'others', readonly Row[]> {
  const onlyRoutes = ({ kind, steps }: Row) => kind === 'step' && steps.some(isRouting)
  return {
    routing: foldByKey(rows.filter(onlyRoutes), analysis, ({ steps }) => steps[0]!.shape),
    others: rows.filter((row) => !onlyRoutes(row)),
  }
}

/** A round shows the retries, so their earlier occurrences may be folded. */
function omitRetries(analysis: Analysis): Analysis {
  const required = [...analysis.required].filter(
    ([{ children }, reasons]) =>
      children.length > 0 || reasons.some((reason) => reason !== 'stuck'),
  )
  return { ...analysis, required: new Map(required) }
}

/** A broadcast keeps its row for the recipients that remain. */
function omitSteps(rows: readonly Row[], omitted: ReadonlySet<Step>, analysis: Analysis): Row[] {
  return rows.flatMap((row) => {
    const steps = row.steps.filter((step) => !omitted.has(step))
    if (row.kind !== 'step' || steps.length === row.steps.length) return row
    return steps.length === 0 ? [] : createStepRow(steps, analysis)
  })
}
