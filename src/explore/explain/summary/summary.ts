// Builds the account with which every report of a failure opens: what failed, which faults that
// needs, and the selected rows.

import { sortBy, sumBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { hasOwnMessage } from '../../../simulator/trace/violation-text.ts'
import { type Analysis, hasRealCode } from '../analysis.ts'
import { formatRanges, truncateLine } from '../event-text.ts'
import { formatFinalStates } from '../final-states.ts'
import type { HistoryEvidence } from '../history-evidence.ts'
import { listStuckNodes } from '../timeline/anchors.ts'
import { createTextContext, type Detail } from '../timeline/text-context.ts'
import { ValuePrinter } from '../timeline/value-text.ts'
import { describeChangedCall, describeMissingCall } from './baseline.ts'
import { describeDepartures, formatDepartures, isMarked } from './departure-rows.ts'
import { describeComparison, describeUnhandledEvent, describeWaits } from './ending.ts'
import { describeConflict } from './operation-rows.ts'
import { describePropertyReads } from './property-reads.ts'
import type { Row, SummaryStep } from './row.ts'
import { type Selection, type SelectionLimits, selectRows } from './selection.ts'
import { isIncidental } from './step-rows.ts'
import type { FailureSummary } from './summary-text.ts'

/** What the summary says besides the steps of the run. */
export interface FailureFacts extends Pick<FailureSummary, 'headline' | 'message' | 'source'> {
  readonly violation: Violation
  /** The error that a node threw, if any. */
  readonly thrown: unknown
  readonly historyEvidence: HistoryEvidence
  /** A sentence that names the faults that the failure needs. */
  readonly neededFaults: string
  /** The number of messages that are lost or held back only to shorten the run. */
  readonly shorteningLosses: number
}

export interface SummaryStyle extends SelectionLimits {
  readonly sliceDetail: Detail
  readonly rankedDetail: Detail
  readonly isNumbered: boolean
  /** Printed under each marked step in place of what the base would do, which may be a solution. */
  readonly departureText?: string
}

export const reportStyle: SummaryStyle = {
  sliceRowsMax: 90,
  rankedRowsMax: 36,
  // A message that the slice does not deliver has no bearing on the failure.
  sliceDetail: { messageLength: 800, valueLength: 600, changesMax: 100, sentLength: 0 },
  rankedDetail: { messageLength: 240, valueLength: 120, changesMax: 10, sentLength: 100 },
  isNumbered: true,
}

const shortDetail: Detail = { messageLength: 100, valueLength: 50, changesMax: 3, sentLength: 50 }

/** For captions, which must fit beside a picture. */
export const captionStyle: SummaryStyle = {
  sliceRowsMax: 14,
  rankedRowsMax: 14,
  sliceDetail: { ...shortDetail, sentLength: 0 },
  rankedDetail: shortDetail,
  isNumbered: false,
}

/** In characters. */
const sentenceLength = 460
const endingsMax = 6
const conflictLinesMax = 14

export function createSummary(
  analysis: Analysis,
  facts: FailureFacts,
  style = reportStyle,
): { summary: FailureSummary; selection: Selection } {
  const { headline, message, source, historyEvidence } = facts
  const selection = selectRows(analysis, style)
  const isRealCode = hasRealCode(analysis)
  const detail = selection.isSlice ? style.sliceDetail : style.rankedDetail
  const reads = hasOwnMessage(facts.violation)
    ? []
    : describePropertyReads(analysis.findings.propertyReads)
  const ending = [
    ...[...reads, ...listEnding(analysis, facts, selection)].slice(0, endingsMax),
    ...describeOmissions(selection),
  ]
  const isNumbered = style.isNumbered && !isRealCode
  const departures = describeDepartures(selection, analysis, isNumbered)
  const summary = {
    headline,
    message: truncateLine(message, sentenceLength),
    source,
    ...(departures.length > 0 && { departures }),
    conflict: takeLastLines(describeConflict(analysis, historyEvidence)),
    // The rows of real code are calls, and each names the fault that hit it.
    introduction: isRealCode ? [] : listIntroduction(facts, selection),
    steps: formatRows(selection.rows, analysis, detail, { ...style, isNumbered }),
    ending: ending.map((sentence) => truncateLine(sentence, sentenceLength)),
    ...(reads.length > 0 && { hasPropertyReads: true }),
    ...(analysis.findings.isLiveness && { isLiveness: true }),
  }
  return { summary, selection }
}

/** The last operations are those that no order explains. */
function takeLastLines(lines: readonly string[]): readonly string[] {
  const excess = lines.length - conflictLinesMax
  return excess <= 1 ? lines : [`… ${excess} earlier operations`, ...lines.slice(excess)]
}

function formatRows(
  rows: readonly Row[],
  analysis: Analysis,
  detail: Detail,
  { isNumbered, departureText }: SummaryStyle,
): SummaryStep[] {
  // An operation's row stands at its result, so it is not the step that sent its request.
  const shown = rows.flatMap(({ kind, steps }, index) =>
    steps.map((step) => [step, isNumbered && kind === 'step' ? index + 1 : undefined] as const),
  )
  const printer = new ValuePrinter()
  const context = createTextContext(analysis, new Map(shown), detail, printer)
  const texts = rows.map(({ format }) => format(context))
  // A name could hide the decisive field of the step that fails or is marked.
  const isDecisive = (row: Row) =>
    isMarked(row) ||
    row.steps.some((step) => analysis.relevance.required.get(step)?.includes('violation'))
  const named = printer.nameRecurringValues(
    texts.map(({ clauses }) => clauses),
    (index) => isDecisive(rows[index]!),
  )
  const departures = formatDepartures(rows, context)
  return rows.map((row, index) => {
    const { kind, event, at, node, source, isFault } = row
    const { clauses, label, action, arrows = row.arrows } = texts[index]!
    const departure = departures[index]
    return {
      kind,
      ...(isNumbered && { number: index + 1, clauses }),
      ...(isNumbered && !equal(named[index], clauses) && { namedClauses: named[index]! }),
      event,
      at,
      node,
      text: clauses.join(' '),
      ...(action !== undefined && { action }),
      source,
      isFault,
      ...(isIncidental(row, analysis) && { isIncidental: true }),
      ...(departure !== undefined && { departure: departureText ?? departure }),
      arrows,
      label,
    }
  })
}

function listIntroduction(
  { neededFaults, shorteningLosses }: FailureFacts,
  { rows, omitted, isSlice, repeating }: Selection,
): string[] {
  const sentences = [neededFaults]
  if (shorteningLosses > 0)
    sentences.push(
      `To shorten the run, ${pluralize(shorteningLosses, 'message')} that the bug does not need ${shorteningLosses === 1 ? 'is' : 'are'} lost or held back.`,
    )
  if (shorteningLosses > 1)
    sentences.push('The plan also fails without all those losses and delays.')
  if (isSlice && omitted.length === 0) sentences.push('These steps suffice for the failure:')
  if (repeating.length > 0) {
    const numbers = formatRanges(rows.map((row) => repeating.includes(row)))
    const subject = repeating.length === 1 ? `Step ${numbers} repeats` : `Steps ${numbers} repeat`
    sentences.push(`${subject} until the run ends.`)
  }
  return sentences
}

function describeOmissions({ omitted, omittedStepCount, isSlice }: Selection): string[] {
  if (omittedStepCount === 0) return []
  const steps = `${pluralize(omittedStepCount, 'step')}${isSlice ? ' that the failure may need' : ''}`
  const faults = sumBy(omitted, ({ standsForFault }) => Number(standsForFault === true))
  return [`Not shown: ${steps}${faults === 0 ? '' : `, including ${pluralize(faults, 'fault')}`}.`]
}

function listEnding(
  analysis: Analysis,
  { violation, thrown }: FailureFacts,
  { rows }: Selection,
): string[] {
  const { nodes, findings } = analysis
  const stuckNodes = listStuckNodes(findings)
  const rank = ({ id }: { id: string }) =>
    stuckNodes.includes(id) ? -1 : Number(!findings.propertyReads.last.has(id))
  const states =
    findings.isLiveness && !hasRealCode(analysis)
      ? formatFinalStates(
          nodes,
          rows.flatMap(({ steps }) => steps[0] ?? []),
          findings,
        )
      : []
  return [
    ...describeComparison(thrown),
    ...describeUnhandledEvent(thrown),
    ...describeChangedCall(analysis),
    ...describeMissingCall(analysis),
    ...describeWaits(analysis, violation.stack === undefined ? null : violation.node),
    ...sortBy(states, rank).map(({ id, text }) => `${id} ends with ${text}`),
  ]
}
