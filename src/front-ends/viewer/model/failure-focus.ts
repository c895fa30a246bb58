// Chooses what the viewer first shows of a failure. A step is a line of the failure's explanation:
// its `entry` indexes the run's event log, and it is important if it has any `reasons`.

import type { FailureStep } from '../../../failures/recording/report-origin.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import { isNodeEvent } from '../../../simulator/trace/message-order.ts'
import { listCitedEntries } from './operations.ts'
import type { ShownRun } from './shown-run.ts'
import { findTraceStep } from './summary-steps.ts'

/**
 * Returns the step at which the failure shows: that of the last operation that the checker names, or
 * the one whose handler caused the violation. A violation that is detected when the run ends may come
 * long after its cause, so for that it is the last important step at a node.
 */
export function findFailureStep(steps: readonly FailureStep[], run: ShownRun): FailureStep {
  const cited = listCitedSteps(steps, run).at(-1)
  if (cited !== undefined) return cited
  const { timeline } = run
  const isAtNode = ({ entry }: FailureStep) =>
    timeline.entryNodes[entry]! >= 0 && isNodeEvent(timeline.kind(entry))
  const violation = steps.find(({ entry }) => timeline.kind(entry) === 'violation')
  const candidates = steps.filter((step) => isAtNode(step) && step !== violation)
  const found =
    violation !== undefined && isAtNode(violation)
      ? candidates.findLast(({ entry }) => entry < violation.entry)
      : candidates.findLast(({ reasons }) => reasons.length > 0)
  return found ?? candidates.at(-1) ?? steps.at(-1)!
}

/** Returns the steps in which the operations that the checker names return, or else begin. */
export function listCitedSteps(
  steps: readonly FailureStep[],
  { operations, timeline }: ShownRun,
): FailureStep[] {
  return listCitedEntries(operations).flatMap(
    (entry) => steps[findTraceStep(steps, timeline.entryCauses[entry]!)] ?? [],
  )
}

/** With more steps than this, the diagram opens on the important ones only. */
const legibleStepsMax = 24
/** With fewer important steps than this, their neighbours are drawn too. */
const contextStepsMin = 10
/** A step may stand for hundreds of repetitions. This many are drawn. */
const stepEventsMax = 5

/**
 * Per entry, 1 if the diagram opens on it: the events of the steps (of the important ones, if there
 * are many), and both ends of the messages by which these are linked to other steps.
 */
export function markStepEntries(
  steps: readonly FailureStep[],
  run: ShownRun,
  summarySteps: readonly { readonly event: number }[] = [],
): Uint8Array {
  const { timeline, flights } = run
  const listEntries = (some: readonly FailureStep[]) =>
    new Set(some.flatMap(({ entry, events }) => [entry, ...events.slice(0, stepEventsMax)]))
  const all = listEntries(steps)
  const shown = steps.length > legibleStepsMax ? listEntries(selectSteps(steps, run)) : all
  for (const { event } of summarySteps) shown.add(event)
  const marks = new Uint8Array(timeline.length)
  for (const entry of shown) marks[entry] = 1
  for (const { origin, end } of flights) {
    if (!shown.has(end) && !(shown.has(origin) && all.has(end))) continue
    marks[end] = 1
    if (origin >= 0) marks[origin] = 1
  }
  return marks
}

function selectSteps(steps: readonly FailureStep[], run: ShownRun): FailureStep[] {
  const failure = findFailureStep(steps, run)
  const isImportant = (step: FailureStep) =>
    step === failure || (step.reasons.length > 0 && run.timeline.kind(step.entry) !== 'lost')
  const important = steps.flatMap((step, index) => (isImportant(step) ? index : []))
  const getDistance = (index: number) =>
    Math.min(...important.map((other) => Math.abs(other - index)))
  return sortBy(steps.keys(), getDistance)
    .slice(0, Math.max(important.length, contextStepsMin))
    .map((index) => steps[index]!)
}
