import { listSections } from '../../failures/explain/explanation-text.ts'
import { createRecordFromExplanation } from '../../failures/recording/create-failure-record.ts'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { createRunCache } from '../../failures/shrink/run-cache.ts'
import { restrictToProperty } from '../../failures/trials/trial-runner.ts'
import type { SearchOptions } from '../../platform/corpus/token.ts'
import { locateSteps } from '../../platform/runner/debugger/step-methods.ts'
import { describeOrigin, type FailureOrigin } from '../../platform/runner/reports/ending-text.ts'
import { describeEndlessSilence } from '../../search/systematic/call-coverage.ts'
import { equal } from '../../simulator/data/equal.ts'
import { type Plan, planOf } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { ReportOptions } from './failure-options.ts'
import { FailurePublisher } from './failure-publisher.ts'
import { type Palette, plainPalette } from './palette.ts'
import { formatReport } from './report-ending.ts'
import type { ScenarioCall } from './scenario-call.ts'
import { readRequestedStep } from './step-debugging.ts'

/**
 * A plan (a run's inputs: faults, operations and seed) that violates a property of its scenario,
 * and how it was found.
 */
export interface FailingPlan {
  readonly scenario: Scenario
  readonly plan: Plan
  readonly property: string
  /** Absent for a run that the test has made itself. */
  readonly found?: FailureOrigin
  /** Paragraphs that come before the ending. */
  readonly notes?: readonly string[]
  /** The options that find it again, unless the test's own do. */
  readonly search?: SearchOptions
  /** Further failures, or none to search for some. The one that shrinks best is reported. */
  readonly others?: readonly Plan[]
  /** Whether the plan is reported without further shrinking. */
  readonly keepsPlan?: boolean
  /** Whether it comes from a file. */
  readonly isSaved?: boolean
  readonly call: ScenarioCall
}

/** A shrunk failure with its explanation. */
export interface ExplainedFailure {
  /** The smallest plan found, to be saved or sent. */
  readonly record: FailureRecord
  /** Publishes the report: the violation, the steps that lead to it, and the ending. */
  readonly text: (palette?: Palette) => string
}

/** Announces a failure before it is shrunk, and saves it in `corpus` if that is given. */
export function announcePlan(
  { scenario, plan, property, found, call }: FailingPlan,
  corpus?: string,
): FailurePublisher {
  const publisher = new FailurePublisher(scenario, createRunCache(scenario, property))
  publisher.announce(publisher.recordFailure(plan, property, call.source), found, corpus)
  return publisher
}

export function explainFailure(
  failing: FailingPlan,
  options: ReportOptions = {},
  publisher = announcePlan(failing),
): ExplainedFailure {
  const { scenario, plan, property, call, others, keepsPlan, search = {} } = failing
  const { found = describeGivenRun(failing), notes = [] } = failing
  const { budget, full = false } = options
  const explanation = publisher.shrink(scenario, plan, property, {
    isShrunk: keepsPlan,
    budget,
    others,
  })
  const record: FailureRecord = {
    ...createRecordFromExplanation(explanation, call.source),
    // A failure that is shrunk once more keeps its first original.
    ...call.source,
    ...(keepsPlan && { isShrunk: true }),
  }
  const hasLooped = publisher.loopLimit.isExhausted
  const restricted = restrictToProperty(scenario, property)
  const located = locateSteps(restricted, record.plan, explanation.overview.steps, {
    step: readRequestedStep(),
  })
  return {
    record,
    text(palette = plainPalette) {
      const publication = publisher.publish(record, { call, scenario, explanation }, found, [
        ...listSections(explanation, full),
        ...describeEndlessSilence(plan),
        ...notes,
        hasLooped ? loopNote : '',
      ])
      const offersSaving = call.offersSaving && !failing.isSaved
      const advisesBudget = !hasLooped && explanation.advisesBudget
      const ending = { scenario, call, options, located, search, offersSaving, advisesBudget }
      return colorize(formatReport(record, { ...publication, ...ending }), palette)
    },
  }
}

function describeGivenRun({ scenario, plan }: FailingPlan): FailureOrigin {
  const isOfSeed = equal(plan, planOf(scenario, plan.seed))
  return isOfSeed ? describeOrigin(plan.seed) : { text: 'The given run fails.' }
}

const loopNote =
  'A handler loops for ever in some variations of this run, so their search ended early. No budget changes that.'

/**
 * Colours violations (marked ✗), headings (unindented, ending in a colon) and leading timestamps.
 */
export function colorize(text: string, { violated, heading, faint }: Palette): string {
  return text
    .split('\n')
    .map((line) => {
      if (/^✗| {2}✗ /.test(line)) return violated(line)
      if (/^\S.*:$/.test(line)) return heading(line)
      return line.replace(/^ +(?:\d+\. +)?[\d.]+ (?:µs|ms|s)(?= )/, faint)
    })
    .join('\n')
}
