// A test of a whole scenario: its saved failures, then a campaign.

import { createFailureRecord } from '../../failures/recording/create-failure-record.ts'
import { addSchedule } from '../../failures/regression/record-schedule.ts'
import { isShrunkPlan } from '../../failures/replay/failure-record.ts'
import { saveFailure, updateFailure } from '../../platform/corpus/corpus.ts'
import { findStorageProblem } from '../../platform/corpus/read-back.ts'
import { withRegion } from '../../platform/corpus/region/region.ts'
import { runForDebugger } from '../../platform/runner/debugger/muting.ts'
import { describeOrigin } from '../../platform/runner/reports/ending-text.ts'
import type { Batch } from '../../search/campaign/batch.ts'
import {
  type CampaignPolicy,
  type CampaignResult,
  runCampaign,
} from '../../search/campaign/campaign.ts'
import type { DistinctFailure } from '../../search/campaign/distinct-failures.ts'
import { formatPass, needsSummary, type PassDetails } from '../../search/campaign/pass-summary.ts'
import { describeReasons, formatSeedCount } from '../../search/campaign/reason-text.ts'
import { type CampaignScope, decideCampaign, hasReason } from '../../search/campaign/verdict.ts'
import { formatRunName } from '../../search/runs/run-name.ts'
import { describeSystematicFailure } from '../../search/systematic/call-coverage.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { announcePlan, colorize, explainFailure } from './explained-failure.ts'
import type { ReportOptions } from './failure-options.ts'
import type { Palette } from './palette.ts'
import { printDiagnostics, reportDecision } from './report-diagnostics.ts'
import { findFailingSavedFailure } from './saved-plans.ts'
import type { ScenarioCall } from './scenario-call.ts'
import { readRequestedStep } from './step-debugging.ts'

export interface ScenarioTest {
  /** With only the properties under test. */
  readonly scenario: Scenario
  readonly call: ScenarioCall
  readonly options: ReportOptions & { readonly corpus?: string | false }
}

interface TestPolicy extends CampaignPolicy {
  /** How the runs are judged. */
  readonly scope?: CampaignScope
}

interface TestOutcome {
  readonly verdict: 'passed' | 'violated' | 'undecided'
  /** The properties that single runs violated, if any did. */
  readonly violated?: readonly string[]
  /** The results of the campaign, if it has passed. A replay of one failure has none. */
  readonly batch?: Batch
  /** Says why the test does not pass. It shrinks a failure, and so may take seconds. */
  readonly text: (palette: Palette) => string
}

export function testScenario(test: ScenarioTest, policy: TestPolicy): TestOutcome {
  const { scenario } = test
  const saved = testSavedFailures(test)
  if (saved !== null) return saved
  if (test.call.request) return { verdict: 'passed', text: () => '' }
  const seeds = [...policy.seeds]
  const result = runCampaign(scenario, { ...policy, seeds, countsDepartures: true })
  if (result.failures.length > 0) {
    printDiagnostics(scenario, result.batch.diagnostics)
    return {
      ...reportFailures(test, result, policy, seeds.length),
      violated: result.failures.map(({ violation }) => violation.property),
    }
  }
  // A test of one property tolerates the errors that the scenario expects, but does not need them.
  const expectations = policy.isOfOneProperty ? { ...scenario, violates: [] } : scenario
  const { batch } = result
  const { isOfOneProperty } = policy
  const decision = decideCampaign(expectations, batch, {
    ...policy.scope,
    isOfOneProperty,
    needsProperty: true,
  })
  // One test may check several scenarios.
  const diagnostics = decision.diagnostics.map((it) => ({
    ...it,
    message: `${scenario.title}: ${it.message}`,
  }))
  const problems = describeReasons(expectations, batch, decision)
  if (hasReason(decision, 'violated', 'outside-bound'))
    return { verdict: 'violated', text: () => problems.join('\n') }
  const error = reportDecision({ ...decision, diagnostics }, problems)
  if (error === null) {
    printPass(scenario, batch)
    return { verdict: 'passed', batch, text: () => '' }
  }
  // A matcher's own error could not carry the diagnostics.
  if (hasReason(decision, 'diagnostic')) throw error
  return { verdict: 'undecided', text: () => error.message }
}

export function printPass({ title }: Scenario, batch: Batch, details?: PassDetails): void {
  if (needsSummary(batch)) console.log(formatPass(batch, { subject: `'${title}'`, ...details }))
}

/**
 * Returns the outcome of the first saved failure that does not pass, or `null`.
 * @param failsTest Whether a run that does not pass should fail the test.
 */
export function testSavedFailures(
  test: ScenarioTest,
  failsTest?: (run: Run) => boolean,
  describeInputs?: (plan: Plan, path: string) => string[],
): TestOutcome | null {
  const { scenario, call, options } = test
  const { request } = call
  const failing = findFailingSavedFailure(scenario, call.location, options.corpus, failsTest)
  if (failing === null) {
    if (request && !request.failure.failsAssertion) runForDebugger(scenario, request.failure.plan)
    return null
  }
  if ('message' in failing) return { verdict: 'undecided', text: () => failing.message }
  const { run, selected } = failing
  const { path } = selected
  const inputs = (path !== undefined && describeInputs?.(run.plan, path)) || []
  const found = { text: [failing.found.text, ...inputs].join(' ') }
  const { property } = run.violations[0]!
  // A report may have advised a budget for a smaller counterexample.
  const keepsPlan =
    isShrunkPlan(selected.failure, run.plan) &&
    (selected.isRequested ?? options.budget === undefined)
  const plan = { scenario, plan: run.plan, property, found, keepsPlan, call, isSaved: !!path }
  const explain = () => explainFailure(plan, options, announcePlan(plan, getTokenCorpus(call)))
  return {
    verdict: 'violated',
    violated: run.violations.map((violation) => violation.property),
    text: (palette) => withRegion(failing.region, () => explain().text(palette)),
  }
}

/** Returns the folder in which the call saves a failure that it has replayed from a token, if any. */
export function getTokenCorpus({ request, ownsRequest, corpus }: ScenarioCall): string | undefined {
  const isNew = request !== null && request.path === undefined && ownsRequest
  return isNew && readRequestedStep() === undefined ? corpus : undefined
}

function reportFailures(
  { scenario, call, options }: ScenarioTest,
  { batch, failures }: CampaignResult,
  { failuresMax }: TestPolicy,
  seedCount: number,
): TestOutcome {
  const [{ runs, violation, kind }, ...unexplained] = failures as [DistinctFailure]
  const [plan, ...others] = runs.map((run) => run.plan) as [Plan]
  const { property } = violation
  const seeds = formatSeedCount(batch.seeds)
  const runName = formatRunName(plan.seed)
  const hint = batch.seeds < seedCount ? ` To run all seeds: { seeds: ${seedCount} }.` : ''
  const isSearched = kind !== 'seed'
  const details = isSearched
    ? batch.seeds === 0
      ? describeSystematicFailure(plan)
      : `None of ${seeds} fails, but ${runName}, which followed them, does.`
    : failuresMax === 1
      ? `The first run that fails is that of ${runName}.`
      : `${batch.failed} of ${seeds} ${batch.failed === 1 ? 'fails' : 'fail'}; the shortest run is that of ${runName}.${hint}`
  const found = describeOrigin(plan.seed, details)
  const notes = [unexplained.map(formatOtherFailure).join('\n')]
  const failing = { scenario, plan, property, found, notes, others, call }
  const { corpus, source } = call
  if (corpus === undefined)
    return {
      verdict: 'violated',
      text: (palette) => explainFailure(failing, options).text(palette),
    }
  const publisher = announcePlan(failing, corpus)
  const further = unexplained.flatMap(({ runs, violation }: DistinctFailure) => {
    const record = createFailureRecord(scenario, runs[0]!.plan, violation.property, source)
    const problem = findStorageProblem(scenario, record)
    if (problem !== null) {
      notes.push(`The failure of ${formatRunName(record.plan.seed)} was not saved: ${problem}`)
      return []
    }
    const failure = addSchedule(scenario, record)
    const { path, isNew } = saveFailure(corpus, failure)
    return isNew ? { path, failure } : []
  })
  const report = explainFailure(failing, options, publisher).text()
  for (const saved of further) updateFailure(saved, publisher.addSteps(saved.failure))
  return { verdict: 'violated', text: (palette) => colorize(report, palette) }
}

function formatOtherFailure({ count, runs, violation }: DistinctFailure): string {
  const seed = formatRunName(runs[0]!.plan.seed)
  return `A different failure occurs in ${count === 1 ? seed : `${count} runs, such as ${seed}`}: ${identifyFailure(violation)}`
}
