import { resolve } from 'node:path'
import { expect } from 'vitest'
import { type Explanation, explain } from '../../../src/failures/explain/explain.ts'
import { explanationText } from '../../../src/failures/explain/explanation-text.ts'
import { recordRun } from '../../../src/failures/recording/recording.ts'
import { restrictToProperty } from '../../../src/failures/trials/trial-runner.ts'
import { findFailureStep } from '../../../src/front-ends/viewer/model/failure-focus.ts'
import { createShownRun } from '../../../src/front-ends/viewer/model/shown-run.ts'
import { toViewerExplanation } from '../../../src/platform/runner/reports/viewer-explanation.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../../src/simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import type { TraceEvent } from '../../../src/simulator/trace/journal.ts'

const seedsMax = 100
/** The fixed cost of a run, in events. */
const runOverhead = 200

/**
 * Explains the first failing seed of a scenario file, and checks that the short timeline is
 * complete.
 * @param eventBudget The events to spend on shrinking, and again on the analysis.
 */
export async function expectCompleteTimeline(path: string, eventBudget: number): Promise<void> {
  const { default: scenario } = (await import(resolve(path))) as { default: Scenario }
  for (let seed = 1; seed <= seedsMax; seed++) {
    const { violations, plan } = simulate(scenario, { seed })
    if (violations.length === 0) continue
    // Element 0 is the event count of the latest run.
    const vitals = new Int32Array(2)
    const createStop = () => {
      let spent = 0
      return () => {
        spent += vitals[0]! + runOverhead
        // A poll without a run in between costs nothing more.
        vitals[0] = -runOverhead
        return spent > eventBudget
      }
    }
    const options = { vitals, stop: createStop(), stopAnalysis: createStop() }
    expectComplete(scenario, explain(scenario, plan, violations[0]!.property, options))
    return
  }
  // No single run violates a bound on a statistic.
  expect(scenario.violates.map(({ type }) => type)).toContain('distribution')
}

/** Checks the text and the viewer's steps against a fresh run of the plan. */
export function expectComplete(scenario: Scenario, explanation: Explanation): void {
  const { plan, violation, necessary, brief } = explanation
  const restricted = restrictToProperty(selectVariant(scenario, plan), violation.property)
  const { history, trace } = simulate(restricted, { plan, record: true })
  const events = [...trace!.events]
  const text = explanationText(explanation, { full: true })
  const dense = text.replace(/\s/g, '')
  for (const step of brief.steps) expect(dense).toContain(step.text.replace(/\s/g, ''))
  const summary = text.split('\n\n')[0]!.split('\n')
  expect(summary.filter(({ length }) => length > 120)).toEqual([])

  const entries = brief.steps.flatMap((step) => step.entries)
  const faults = necessary.filter((entry) => !entry.startsWith('operation'))
  expect(faults.filter((entry) => !entries.includes(entry))).toEqual([])

  const picture = restricted.holds[0]?.depict?.(history)
  const offending = [
    ...(
      picture?.linearizations.flatMap(
        ({ stuck }) => stuck?.anomaly?.operations ?? stuck?.minimal ?? [],
      ) ?? []
    ).map(({ place }) => place),
    ...(picture?.cycles[0]?.operations ?? []),
  ]
  const invocations = events.filter(({ kind }) => kind === 'invoke')
  const wanted = [
    ...offending.map((operation) => invocations[operation]!),
    ...events.filter(
      ({ kind, detail }) =>
        kind === 'violation' ||
        (kind === 'return' && offending.includes((detail as { operation: number }).operation)),
    ),
  ]
  const shown = new Set(brief.steps.flatMap((step) => step.events))
  expect(wanted.filter(({ index }) => !shown.has(index))).toEqual([])
  expect(brief.steps.length).toBeGreaterThan(1)
  expectCompleteOverview(explanation, events, wanted)
  expectCompleteViewer(restricted, explanation, faults, wanted)
}

/** Checks that the default account has each needed fault and offending operation, or counts it. */
function expectCompleteOverview(
  { overview, brief, necessary }: Explanation,
  events: readonly TraceEvent[],
  wanted: readonly TraceEvent[],
): void {
  const { steps, ending, conflict = [] } = overview
  const isSlice = overview.introduction?.some((sentence) => sentence.includes('suffice'))
  expect(steps.length).toBeLessThanOrEqual(isSlice ? 90 : 180)

  const invocations = new Set(wanted.filter(({ kind }) => kind === 'invoke'))
  const [, earlier = 1] = /^… (\d+) earlier operations/.exec(conflict[0] ?? '') ?? []
  expect(conflict.length - 1 + Number(earlier)).toBeGreaterThanOrEqual(invocations.size)

  const marked = steps.filter(({ isFault }) => isFault)
  const missing = brief.steps.filter(({ entries, event }) => {
    if (!entries.some((entry) => /^(fault|condition)/.test(entry) && necessary.includes(entry)))
      return false
    // A fault at a call is reported by what it hit.
    const isAtCall = Object(events[event]!.detail).type === 'call'
    return !marked.some((row) => isAtCall || row.event === event)
  })
  const [, counted = 0] = /including (\d+) fault/.exec(ending.at(-1) ?? '') ?? []
  expect(missing.slice(Number(counted))).toEqual([])
}

/** Checks the viewer's steps against the recording that its report embeds. */
function expectCompleteViewer(
  scenario: Scenario,
  explanation: Explanation,
  faults: readonly string[],
  wanted: readonly TraceEvent[],
): void {
  const recording = recordRun(scenario, explanation.plan)
  const { steps, overview } = toViewerExplanation(explanation, recording, [])
  const run = createShownRun('failure', recording, null, overview.citedOperations)
  const { timeline } = run
  expect(steps.flatMap(({ entries }) => entries)).toEqual(expect.arrayContaining([...faults]))
  const shown = new Set(steps.flatMap(({ events }) => events))
  for (const { index, kind, node } of wanted) {
    expect(shown).toContain(index)
    expect(timeline.event(index)).toMatchObject({ kind, node })
  }
  // Selecting a step moves to its time, and the opening view includes the selected step.
  expect(steps.map(({ entry }) => timeline.times[entry])).toEqual(steps.map(({ at }) => at))
  const [first, last] = [steps[0]!.entry, steps.at(-1)!.entry]
  const { entry } = findFailureStep(steps, run)
  expect(first <= entry && entry <= last).toBe(true)
}
