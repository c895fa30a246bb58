// How the viewer presents the steps of a failure's summary, on its first screen and in the trace.

import type { SummaryStep } from '../../explore/explain/summary/row.ts'
import type { FailureSummary } from '../../explore/explain/summary/summary-text.ts'
import type { FailureStep } from '../../explore/recording/report-origin.ts'
import { formatMessageLabel } from '../../simulator/trace/message-text.ts'
import type { Flight } from './flights.ts'

/** Returns the index of the step that is selected at first. */
export function findOpeningStep({ steps, isLiveness }: FailureSummary): number {
  const marked = steps.findLastIndex(({ departure }) => departure !== undefined)
  if (marked >= 0) return marked
  // The last steps of a run that is stuck are only its retries and polls, which faults may hit too.
  const fault = steps.findIndex(({ isFault }) => isFault)
  if (isLiveness && fault >= 0) return fault
  const significant = steps.findLastIndex(({ isIncidental }) => !isIncidental)
  return significant >= 0 ? significant : steps.length - 1
}

/** Says briefly what a step is, such as `n1 → n2, n3: vote`, and what it changes. */
export function formatTitle(
  step: SummaryStep,
  flights: readonly Flight[],
): { action: string; effects: string[] } {
  const { kind, event, node, arrows, label, text } = step
  const [arrow] = arrows
  if (kind !== 'step') {
    const effects = arrows.flatMap(({ to, effect }) => (effect ? `${to}: ${effect}` : []))
    return { action: step.action ?? text, effects }
  }
  if (arrow === undefined)
    return { action: label === '' || node === null ? text : `${node}: ${label}`, effects: [] }
  const flight = flights.find(({ end }) => end === event)
  if (flight === undefined) return { action: text, effects: [] }
  const route = `${arrow.from} → ${arrows.map(({ to }) => to).join(', ')}`
  const effect = arrow.isLost ? 'lost' : label
  return {
    action: `${route}: ${formatMessageLabel(flight.message)}`,
    effects: effect === '' ? [] : [effect],
  }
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
