import { equal } from '../../simulator/data/equal.ts'
import { truncateLine } from '../explain/event-text.ts'
import type { Explanation } from '../explain/explain.ts'
import { listStepLocations } from '../explain/step-locations.ts'
import type { Recording } from './recording.ts'
import type { ExplainedFailure } from './report-origin.ts'

/** The causal trace lists every change, so it grows with the run and with its states. */
const storyLinesMax = 500
const storyLineLengthMax = 400

/**
 * Selects what the viewer shows of an explanation, except the source of its steps.
 * @param recording The report's main run. If the steps refer to another, the result has its plan.
 */
export function toExplainedFailure(
  {
    violation: { property },
    plan,
    script,
    minimal,
    necessary,
    sentences,
    summary,
    overview,
    commands = [],
    brief,
    plantedBugs = [],
  }: Explanation,
  recording: Pick<Recording, 'plan' | 'violations'>,
): ExplainedFailure {
  // The explanation checks one property. Another violation would shift the indexes of its events.
  const isRecordedRun =
    equal(plan, recording.plan) &&
    recording.violations.every((other) => other.property === property)
  const steps = brief.steps.map(({ event, events, at, text, source, reasons, entries }) => ({
    entry: event,
    events,
    at,
    text,
    source: listStepLocations({ source, text })[0] ?? null,
    reasons,
    entries,
  }))
  return {
    property,
    plan: isRecordedRun ? null : plan,
    script,
    minimal,
    necessary,
    story: sentences
      .slice(-storyLinesMax)
      .map(({ event, text }) => ({ entry: event, text: truncateLine(text, storyLineLengthMax) })),
    isStoryCut: sentences.length > storyLinesMax,
    summary,
    overview,
    commands: commands.map(({ node, lines }) => ({ node, lines })),
    steps,
    bugs: plantedBugs.map((bug) => ({ ...bug, source: null })),
    sources: {},
  }
}
