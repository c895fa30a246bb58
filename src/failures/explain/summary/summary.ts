// Builds the account with which every report of a failure opens: what failed, which faults that
// needs, and the selected rows.

import { sortBy, sumBy } from '../../../simulator/data/collections.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { hasOwnMessage } from '../../../simulator/trace/violation-text.ts'
import { type Analysis, hasFoldedGroups, hasRealCode } from '../analysis.ts'
import { formatRanges, truncateLine } from '../event-text.ts'
import { formatFinalStates } from '../final-states.ts'
import type { HistoryEvidence } from '../history-evidence.ts'
import { listStuckNodes } from '../timeline/anchors.ts'
import type { Detail } from '../timeline/text-context.ts'
import { describeCallDifferences } from './baseline.ts'
import { describeDepartures } from './departure-rows.ts'
import { createDiagramData } from './diagram-data.ts'
import {
  describeComparison,
  describeInFlight,
  describeUnhandledEvent,
  describeWaits,
} from './ending.ts'
import { mergeRows } from './merged-rows.ts'
import { describeConflict } from './operation-rows.ts'
import { describeGroupStates, describePropertyReads, readsEntries } from './property-reads.ts'
import { countSteps } from './row.ts'
import { formatRows } from './row-text.ts'
import { type Selection, type SelectionLimits, selectRows } from './selection.ts'
import type { FailureSummary } from './summary-text.ts'

/** What the summary says besides the steps of the run. */
export interface FailureFacts
  extends Pick<FailureSummary, 'headline' | 'message' | 'messageLines' | 'source'> {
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
  readonly runDetail: Detail
  /** Whether steps refer to each other by their times, because their numbers are not shown. */
  readonly refersByTime?: boolean
}

export const reportStyle: SummaryStyle = {
  rowsMax: 90,
  // A message that the slice does not deliver has no bearing on the failure.
  sliceDetail: { messageLength: 800, valueLength: 600, changesMax: 100, sentLength: 0 },
  runDetail: { messageLength: 240, valueLength: 120, changesMax: 10, sentLength: 100 },
}

const shortDetail: Detail = { messageLength: 100, valueLength: 50, changesMax: 3, sentLength: 50 }

/** For captions, which must fit beside a picture. */
export const captionStyle: SummaryStyle = {
  rowsMax: 14,
  sliceDetail: { ...shortDetail, sentLength: 0 },
  runDetail: shortDetail,
  refersByTime: true,
}

/** In characters. */
const sentenceLength = 460
const endingsMax = 6
const conflictLinesMax = 14

export function createSummary(
  whole: Analysis,
  facts: FailureFacts,
  style = reportStyle,
): { summary: FailureSummary; selection: Selection } {
  const analysis = whole.userView ?? whole
  const { headline, message, messageLines = [], source, historyEvidence } = facts
  const selected = selectRows(analysis, style)
  const isRealCode = hasRealCode(analysis)
  const detail = selected.isSlice ? style.sliceDetail : style.runDetail
  const selection = { ...selected, rows: mergeRows(selected.rows, analysis, detail) }
  const { isLiveness } = analysis.findings
  const propertyReads = analysis.findings.propertyReads.derived ?? analysis.findings.propertyReads
  const showsReads = isLiveness
    ? !isRealCode && readsEntries(propertyReads)
    : !hasOwnMessage(facts.violation)
  const reads = showsReads ? describePropertyReads(propertyReads) : []
  const ending = [
    ...reads,
    ...(isLiveness ? describeGroupStates(propertyReads) : []),
    ...listEnding(analysis, facts, selection).slice(0, endingsMax - reads.length),
    ...(selection.isSlice ? [] : describeInFlight(analysis)),
    ...(hasFoldedGroups(analysis) ? [analysis.services!.sentence!] : []),
    ...describeOmissions(selection),
  ]
  const { steps, shorten, legend } = formatRows(selection.rows, analysis, { ...style, detail }, [
    message,
    ...ending,
  ])
  const departures = describeDepartures(selection, analysis)
  // In a whole run of real code, each row names the fault that hit it.
  const isSelfExplanatory = isRealCode && !selection.isSlice && facts.shorteningLosses === 0
  const remarks = isSelfExplanatory
    ? []
    : describeShrinking(facts, selection, hasFoldedGroups(analysis))
  const account = [facts.neededFaults, ...remarks, ...describeRepetition(selection)]
  const summary = {
    headline,
    message: truncateLine(message, sentenceLength),
    ...((messageLines.length > 1 || message.length > sentenceLength) && { messageLines }),
    ...(historyEvidence.cited.length > 0 && { citedOperations: historyEvidence.cited }),
    source,
    ...(departures.length > 0 && { departures }),
    conflict: takeLastLines(describeConflict(analysis, historyEvidence)),
    introduction: [...legend, ...(isSelfExplanatory ? [] : account)],
    remarks: [...legend, ...remarks],
    steps,
    diagram: createDiagramData(selection, analysis),
    ending: ending.map((sentence) => truncateLine(shorten(sentence), sentenceLength)),
    ...(reads.length > 0 && { hasPropertyReads: true }),
    ...(isLiveness && { isLiveness: true }),
  }
  return { summary, selection }
}

/** The last operations are those that no order explains. */
function takeLastLines(lines: readonly string[]): readonly string[] {
  const excess = lines.length - conflictLinesMax
  return excess <= 1 ? lines : [`… ${excess} earlier operations`, ...lines.slice(excess)]
}

function describeShrinking(
  { shorteningLosses }: FailureFacts,
  { rows, omitted, isSlice }: Selection,
  hasServices: boolean,
): string[] {
  const sentences: string[] = []
  if (shorteningLosses > 0)
    sentences.push(
      `To shorten the run, ${pluralize(shorteningLosses, 'message')} that the bug does not need ${shorteningLosses === 1 ? 'is' : 'are'} lost or held back.`,
    )
  if (shorteningLosses > 1)
    sentences.push(`The plan also fails if all ${shorteningLosses} arrive as usual.`)
  const others = [
    ...(rows.some(({ repetitions }) => repetitions?.length) ? ['those that they count'] : []),
    ...(hasServices ? ['those within the shipped protocols'] : []),
  ]
  const counted = others.length > 0 ? `, with ${others.join(' and ')},` : ''
  if (isSlice && omitted.length === 0)
    sentences.push(`These steps${counted} suffice for the failure:`)
  return sentences
}

function describeRepetition({ rows, repeating }: Selection): string[] {
  if (repeating.length === 0) return []
  const numbers = formatRanges(rows.map((row) => repeating.includes(row)))
  const subject = repeating.length === 1 ? `Step ${numbers} repeats` : `Steps ${numbers} repeat`
  return [`${subject} until the run ends.`]
}

function describeOmissions(selection: Selection): string[] {
  const { omitted, omittedKindCount, isSlice } = selection
  if (omitted.length === 0) return []
  const steps = `${pluralize(countSteps(omitted), 'step')}${isSlice ? ' that the failure may need' : ''}`
  const faults = sumBy(omitted, ({ standsForFault }) => Number(standsForFault === true))
  const kinds = omittedKindCount ? ` of ${pluralize(omittedKindCount, 'other kind')}` : ''
  return [
    `Not shown: ${steps}${kinds}${faults === 0 ? '' : `, including ${pluralize(faults, 'fault')}`}.`,
  ]
}

function listEnding(
  analysis: Analysis,
  { violation, thrown }: FailureFacts,
  { rows }: Selection,
): string[] {
  const { nodes } = analysis
  const { propertyReads } = analysis.findings
  const findings = { ...analysis.findings, propertyReads: propertyReads.derived ?? propertyReads }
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
  const thrower = violation.thrownBy
    ? nodes.find(({ definition }) => definition.isDriver)!.id
    : violation.node
  return [
    ...describeComparison(thrown),
    ...describeUnhandledEvent(thrown),
    ...describeCallDifferences(analysis),
    ...describeWaits(analysis, violation.stack === undefined ? null : thrower),
    ...sortBy(states, rank).map(({ id, text }) => `${id} ends with ${text}`),
  ]
}
