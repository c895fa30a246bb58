// Chooses what the viewer first shows of a failure. A step is a line of the failure's explanation:
// its `entry` indexes the run's event log, and it is important if it has any `reasons`.

import type { FailureStep } from '../../explore/recording/report-origin.ts'
import type { Timeline } from './timeline.ts'

/** With more entries than this in view, single events are no longer legible. */
const legibleEntriesMax = 120

/**
 * Returns the step at which the failure shows: the one whose handler caused the violation. A
 * violation that is detected when the run ends may come long after its cause, so for that it is the
 * last important step at a node.
 */
export function findFailureStep(steps: readonly FailureStep[], timeline: Timeline): FailureStep {
  const isAtNode = ({ entry }: FailureStep) => timeline.entryNodes[entry]! >= 0
  const violation = steps.find(({ entry }) => timeline.kind(entry) === 'violation')
  const candidates = steps.filter((step) => isAtNode(step) && step !== violation)
  const found =
    violation !== undefined && isAtNode(violation)
      ? candidates.findLast(({ entry }) => entry < violation.entry)
      : candidates.findLast(({ reasons }) => reasons.length > 0)
  return found ?? candidates.at(-1) ?? steps.at(-1)!
}

/**
 * Returns the first and last entry to show: all steps if they are legible together, and
 * otherwise those from the first important one.
 */
export function findFailureInterval(
  steps: readonly FailureStep[],
  timeline: Timeline,
): [first: number, last: number] {
  const failure = findFailureStep(steps, timeline).entry
  const end = steps.at(-1)!.entry
  const last = end - failure <= legibleEntriesMax / 10 ? end : failure
  const first = steps.find(
    ({ entry, reasons }) => last - entry <= legibleEntriesMax || reasons.length > 0,
  )
  return [Math.min((first ?? steps[0]!).entry, failure), Math.max(last, failure)]
}
