// Makes a summary show the steps in which a variant or a planted bug departs from its base, and
// names them.

import { groupBy, sortBy, sumBy } from '../../../simulator/data/collections.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import type { Analysis } from '../analysis.ts'
import { formatRanges } from '../event-text.ts'
import { formatDeparture } from '../timeline/departure-text.ts'
import { getDeparture, type Step } from '../timeline/steps.ts'
import type { TextContext } from '../timeline/text-context.ts'
import type { Row } from './row.ts'
import { listStepsUpToFailure, sortRows } from './rows.ts'
import { createStepRow } from './step-rows.ts'

/** Of many departures of one shape, this many of the first and of the last are printed. */
const repeatsAtEachEnd = 4

/** The steps of one row have the same departure. Other kinds of rows do not print their effects. */
export function isMarked({ kind, steps: [step] }: Row): boolean {
  return kind === 'step' && step !== undefined && getDeparture(step) !== undefined
}

function getBaseName(marked: Row): string {
  return getDeparture(marked.steps[0]!)!.baseName
}

/** Adds a row for each departure that has none. */
export function includeDepartures(rows: readonly Row[], analysis: Analysis): Row[] {
  const added = listUnprinted(rows, analysis).map((step) => createStepRow([step], analysis))
  return sortRows([...rows, ...added])
}

/**
 * A slice lacks the departures that the failure does not need. But it may also lack one that only
 * omits something, so a slice without any gets the last of each shape.
 */
export function includeSomeDeparture(rows: readonly Row[], analysis: Analysis): readonly Row[] {
  const marked = includeDepartures(rows, analysis).filter(isMarked)
  const steps = new Set(rows.flatMap((row) => row.steps))
  const inSlice = marked.filter((row) => steps.has(row.steps[0]!))
  const byShape = groupBy(marked, ({ steps }) => steps[0]!.shape)
  const chosen = inSlice.length > 0 ? inSlice : [...byShape.values()].map((all) => all.at(-1)!)
  return sortRows([...new Set([...rows, ...chosen])])
}

/**
 * Returns up to `count` marked rows: the first and last of each shape, then their neighbours. In a run
 * that could not be made small, a heartbeat may depart hundreds of times.
 */
export function takeDepartures(rows: readonly Row[], count: number): Row[] {
  const ranked = [...groupBy(rows.filter(isMarked), ({ steps }) => steps[0]!.shape).values()]
    .flatMap((all) =>
      all.map((row, index) => ({ row, depth: Math.min(index, all.length - 1 - index) })),
    )
    .filter(({ depth }) => depth < repeatsAtEachEnd)
  return sortBy(ranked.reverse(), ({ depth }) => depth)
    .slice(0, count)
    .map(({ row }) => row)
}

function listUnprinted(rows: readonly Row[], analysis: Analysis): Step[] {
  const printed = new Set(rows.filter(isMarked).flatMap(({ steps }) => steps))
  return listStepsUpToFailure(analysis).filter((step) => getDeparture(step) && !printed.has(step))
}

/** Returns the text of each row's departure. One that repeats refers to its first step. */
export function formatDepartures(
  rows: readonly Row[],
  context: TextContext,
): (string | undefined)[] {
  const texts = rows.map((row) =>
    isMarked(row) ? formatDeparture(getDeparture(row.steps[0]!)!, context) : undefined,
  )
  return texts.map((text, index) => {
    const first = texts.indexOf(text)
    const number = text !== undefined && first < index && context.shown.get(rows[first]!.steps[0])
    return number ? `${getBaseName(rows[index]!)} would differ as in step ${number}` : text
  })
}

/** Returns sentences that name the marked steps, and those that could not be compared. */
export function describeDepartures(
  {
    rows,
    omitted,
    isSlice,
  }: Readonly<Record<'rows' | 'omitted', readonly Row[]> & { isSlice: boolean }>,
  analysis: Analysis,
): string[] {
  const name = (some: readonly Row[]) =>
    `${some.length === 1 ? 'step' : 'steps'} ${formatRanges(rows.map((row) => some.includes(row)))}`
  const sentences: string[] = []
  const marked = rows.filter(isMarked)
  if (marked.length > 0) {
    const count = listUnprinted(rows, analysis).length
    const bases = [...new Set(marked.map(getBaseName))].join(' and ')
    const unprinted = [...omitted, ...rows.flatMap(({ repetitions = [] }) => repetitions)]
    const areUnneeded = isSlice && !unprinted.some(isMarked)
    const others = `${pluralize(count, 'other step')}${areUnneeded ? ' that the failure does not need' : ''}`
    sentences.push(
      `◆ The code differs from ${bases} in ${name(marked)}${count === 0 ? '' : `, and in ${others}`}.`,
    )
  }
  const getReason = ({ comparison }: Step) =>
    comparison?.type === 'unknown' ? comparison.reason : undefined
  for (const [reason, steps] of groupBy(listStepsUpToFailure(analysis), getReason)) {
    if (reason === undefined) continue
    const printed = rows.filter((row) => row.steps.some((step) => getReason(step) === reason))
    const count = steps.length - sumBy(printed, (row) => row.steps.filter(getReason).length)
    const subjects = [
      ...(printed.length > 0 ? [name(printed)] : []),
      ...(count > 0 ? [pluralize(count, 'omitted step')] : []),
    ]
    sentences.push(
      `Not compared with the unchanged code, because ${reason}: ${subjects.join(', and ')}.`,
    )
  }
  if (sentences.length === 0 && analysis.graph.steps.some(({ comparison }) => comparison))
    sentences.push('No step differs from what the unchanged code would do in the same state.')
  return sentences
}
