// How the viewer presents the steps of a failure's summary, on its first screen and in the trace.

import type { SummaryStep } from '../../../failures/explain/summary/row.ts'
import type { FailureSummary } from '../../../failures/explain/summary/summary-text.ts'
import { type LogLine, listParticipants } from '../../../failures/recording/annotations.ts'
import type { FailureStep } from '../../../failures/recording/report-origin.ts'
import { groupBy } from '../../../simulator/data/collections.ts'

/** Returns the index of the step that is selected at first. */
export function findOpeningStep({ steps, isLiveness }: FailureSummary): number {
  const marked = steps.findLastIndex(({ departure }) => departure !== undefined)
  if (marked >= 0) return marked
  const cited = steps.findLastIndex(({ isCited }) => isCited)
  if (cited >= 0) return cited
  // The last steps of a run that is stuck are only its retries and polls, which faults may hit too.
  const fault = steps.findIndex(({ isFault }) => isFault)
  if (isLiveness && fault >= 0) return fault
  const significant = steps.findLastIndex(({ isIncidental }) => !isIncidental)
  return significant >= 0 ? significant : steps.length - 1
}

/**
 * Groups log lines by the index of the step that printed them. A line of any other event goes to the
 * latest step before it, or to -1.
 */
export function assignLogs(
  steps: readonly SummaryStep[],
  logs: readonly LogLine[],
): Map<number, LogLine[]> {
  const owners = new Map<number, number>()
  for (const [index, step] of steps.entries())
    for (const event of listParticipants(step).values()) owners.set(event, index)
  return groupBy(
    logs,
    ({ event }) => owners.get(event) ?? steps.findLastIndex((step) => step.event <= event),
  )
}

/** Returns the index of the summary's step at an entry, or -1. Of several, the selected one wins. */
export function findSummaryStep(
  summary: readonly SummaryStep[],
  entry: number,
  selected: number | null,
): number {
  if (selected !== null && summary[selected]?.event === entry) return selected
  return summary.findIndex(({ event }) => event === entry)
}

/** Returns the index of the trace's step that has an entry of the event log, or -1. */
export function findTraceStep(steps: readonly FailureStep[], entry: number): number {
  const exact = steps.findIndex((step) => step.entry === entry)
  return exact >= 0 ? exact : steps.findIndex(({ events }) => events.includes(entry))
}

/**
 * Maps the indexes of the trace's steps to those of the same steps in the summary. One that stands
 * for several steps of the summary maps to the selected one, or else to the first at its time.
 */
export function matchSummarySteps(
  steps: readonly FailureStep[],
  summary: readonly SummaryStep[],
  selected: number | null,
): Map<number, number> {
  const matches = new Map<number, number>()
  for (const [index, { event, at }] of summary.entries()) {
    const inTrace = findTraceStep(steps, event)
    const step = steps[inTrace]
    if (step === undefined) continue
    const isSameStep = step.entry === event || step.at === at
    if (index === selected || (isSameStep && !matches.has(inTrace))) matches.set(inTrace, index)
  }
  return matches
}

/** The kinds of steps that look different in the list and the diagrams, the most important first. */
export const stepKinds = ['marked', 'cited', 'fault', 'plain'] as const

export type StepKind = (typeof stepKinds)[number]

export function classifyStep({ departure, isCited, isFault }: SummaryStep): StepKind {
  if (departure !== undefined) return 'marked'
  if (isCited) return 'cited'
  return isFault ? 'fault' : 'plain'
}

/** Returns the index of the nearest step after or before `from` that is not plain, or -1. */
export function findImportantStep(
  steps: readonly SummaryStep[],
  from: number | null,
  direction: 1 | -1,
): number {
  const matches = (step: SummaryStep, index: number) =>
    classifyStep(step) !== 'plain' && (from === null || (index - from) * direction > 0)
  return direction > 0 ? steps.findIndex(matches) : steps.findLastIndex(matches)
}
