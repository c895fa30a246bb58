// A test of a whole scenario: its saved failures, then a campaign.

import { createFailureRecord } from '../../failures/recording/create-failure-record.ts'
import { addSchedule } from '../../failures/regression/record-schedule.ts'
import { isShrunkPlan } from '../../failures/replay/failure-record.ts'
import { saveFailure, updateFailure } from '../../platform/corpus/corpus.ts'
import { createFailureSource } from '../../platform/corpus/host.ts'
import { readRequestedFailure } from '../../platform/corpus/inline-failure.ts'
import { defaultCorpusFolder } from '../../platform/corpus/project.ts'
import { findStorageProblem } from '../../platform/corpus/read-back.ts'
import { withRegion } from '../../platform/corpus/region/region.ts'
import type { Batch } from '../../search/campaign/batch.ts'
import {
  type CampaignPolicy,
  type CampaignResult,
  runCampaign,
} from '../../search/campaign/campaign.ts'
import type { DistinctFailure } from '../../search/campaign/distinct-failures.ts'
import { describeReasons, formatSeedCount } from '../../search/campaign/reason-text.ts'
import { type CampaignScope, decideCampaign, hasReason } from '../../search/campaign/verdict.ts'
import { formatRunName } from '../../search/runs/run-name.ts'
import {
  describeSystematicFailure,
  formatCallCoverage,
} from '../../search/systematic/call-coverage.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Plan, Seed } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { announcePlan, colorize, explainFailure } from './explained-failure.ts'
import type { ReportOptions } from './failure-options.ts'
import type { Palette } from './palette.ts'
import { printDiagnostics, reportDecision } from './report-diagnostics.ts'
import { findFailingSavedFailure, type ReplayedPlan } from './saved-plans.ts'
import type { ScenarioLocation } from './scenario-file.ts'

export interface ScenarioTest {
  /** With only the properties under test. */
  readonly scenario: Scenario
  readonly location: ScenarioLocation
  /** Whether the user's scenario lists those properties, so that the command line can check them. */
  readonly isDeclared: boolean
  readonly options: ReportOptions & {
    readonly corpus?: string | false
    readonly save?: boolean
  }
}

interface TestPolicy extends CampaignPolicy {
  /** How the runs are judged. */
  readonly scope?: CampaignScope
  /** False if the test expects a failure, so that the `save` option does not apply. */
  readonly savesFailures?: boolean
}

interface TestOutcome {
  readonly verdict: 'passed' | 'violated' | 'undecided'
  /** The properties that single runs violated, if any did. */
  readonly violated?: readonly string[]
  /** The results of the campaign, if it has passed. */
  readonly batch?: Batch
  /** Says why the test does not pass. It shrinks a failure, and so may take seconds. */
  readonly text: (palette: Palette) => string
}

export function testScenario(test: ScenarioTest, policy: TestPolicy): TestOutcome {
  const { scenario } = test
  const saved = testSavedFailures(test)
  if (saved !== null) return saved
  const seeds = [...policy.seeds]
  const result = runCampaign(scenario, { ...policy, seeds, countsDepartures: true })
  if (result.failures.length > 0) {
    printDiagnostics(scenario, result.batch.diagnostics)
    return {
      ...reportFailures(test, result, policy, seeds),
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
    printCallCoverage(scenario, batch)
    return { verdict: 'passed', batch, text: () => '' }
  }
  // A matcher's own error could not carry the diagnostics.
  if (hasReason(decision, 'diagnostic')) throw error
  return { verdict: 'undecided', text: () => error.message }
}

export function printCallCoverage({ title }: Scenario, { callCoverage }: Batch): void {
  if (callCoverage?.calls.length) console.log(`${title}: ${formatCallCoverage(callCoverage)}`)
}

/**
 * Returns the outcome of the first saved failure that does not pass, or `null`.
 * @param failsTest Whether a run that does not pass should fail the test.
 * @throws UsageError if the test asks to save failures that could not be replayed.
 */
export function testSavedFailures(
  test: ScenarioTest,
  failsTest?: (replayed: ReplayedPlan) => boolean,
  describeInputs?: (plan: Plan, path: string) => string[],
): TestOutcome | null {
  const { scenario, location, isDeclared, options } = test
  if (options.save) requireCorpus(test)
  // Throws for the failure of a scenario, which no test would take.
  readRequestedFailure()
  const failing = findFailingSavedFailure(scenario, location, options.corpus, failsTest)
  if (failing === null) return null
  if ('message' in failing) return { verdict: 'undecided', text: () => failing.message }
  const { run, saved, selected } = failing
  const found = [failing.found, ...(describeInputs?.(run.plan, saved.path) ?? [])].join(' ')
  const { property } = run.violations[0]!
  // A report may have advised a budget for a smaller counterexample.
  const keepsPlan =
    isShrunkPlan(selected.failure, run.plan) &&
    (selected.isRequested ?? options.budget === undefined)
  const plan = {
    scenario,
    plan: run.plan,
    property,
    found,
    keepsPlan,
    isDeclared,
    file: location.name,
  }
  return {
    verdict: 'violated',
    violated: run.violations.map((violation) => violation.property),
    text: (palette) =>
      withRegion(failing.region, () => explainFailure(plan, options).text(palette, saved)),
  }
}

function reportFailures(
  { scenario, location, isDeclared, options }: ScenarioTest,
  { batch, failures }: CampaignResult,
  { failuresMax, savesFailures = true }: TestPolicy,
  allSeeds: readonly Seed[],
): TestOutcome {
  const seedCount = allSeeds.length
  const [{ runs, violation, kind }, ...unexplained] = failures as [DistinctFailure]
  const [plan, ...others] = runs.map((run) => run.plan) as [Plan]
  const { property } = violation
  const seeds = formatSeedCount(batch.seeds)
  const runName = formatRunName(plan.seed)
  const hint = batch.seeds < seedCount ? ` To run all seeds: { seeds: ${seedCount} }.` : ''
  const isSearched = kind !== 'seed'
  const found = isSearched
    ? batch.seeds === 0
      ? describeSystematicFailure(plan)
      : `None of ${seeds} fails, but ${runName}, which followed them, does.`
    : failuresMax === 1
      ? `The first run that fails is that of ${runName}.`
      : `${batch.failed} of ${seeds} ${batch.failed === 1 ? 'fails' : 'fail'}; the shortest run is that of ${runName}.${hint}${unexplained.map(formatOtherFailure).join('')}`
  const seedRange = isSearched ? [allSeeds[0], allSeeds.at(-1)] : [plan.seed, plan.seed]
  const failing = {
    scenario,
    plan,
    property,
    found,
    searchOptions: `seeds: [${seedRange.join(', ')}]`,
    isDeclared,
    others,
    file: location.name,
  }
  const { corpus = defaultCorpusFolder(), save = false } = options
  if (!save || !savesFailures || corpus === false)
    return {
      verdict: 'violated',
      text: (palette) => explainFailure(failing, options).text(palette),
    }
  const publisher = announcePlan(failing, corpus)
  const source = createFailureSource(location.name!)
  const problems: string[] = []
  const further = unexplained.flatMap(({ runs, violation }: DistinctFailure) => {
    const record = createFailureRecord(scenario, runs[0]!.plan, violation.property, source)
    const problem = findStorageProblem(scenario, record)
    if (problem !== null) {
      problems.push(`The failure of ${formatRunName(record.plan.seed)} was not saved: ${problem}`)
      return []
    }
    const failure = addSchedule(scenario, record)
    const { path, isNew } = saveFailure(corpus, failure)
    return isNew ? { path, failure } : []
  })
  const report = [explainFailure(failing, options, publisher).text(), ...problems].join('\n\n')
  for (const saved of further) updateFailure(saved, publisher.addSteps(saved.failure))
  return { verdict: 'violated', text: (palette) => colorize(report, palette) }
}

function formatOtherFailure({ count, runs, violation }: DistinctFailure): string {
  const seed = formatRunName(runs[0]!.plan.seed)
  return `\nA different failure occurs in ${count === 1 ? seed : `${count} of them, such as ${seed}`}: ${identifyFailure(violation)}`
}

/** @throws UsageError unless the command line could find a saved failure's scenario and property. */
function requireCorpus({ scenario: { title }, location, isDeclared, options }: ScenarioTest): void {
  if (options.corpus === false)
    throw new UsageError(
      'Expected a corpus to save failures in, got corpus: false with save: true.',
    )
  if (location.name === null)
    throw new UsageError(
      `Expected the name of a file that exports '${title}' by default, so that its failures can be saved: { file: 'my-scenario.ts', save: true }.`,
    )
  if (!isDeclared)
    throw new UsageError(
      `Expected a property that '${title}' lists under holds, so that a saved failure can be replayed by name; add it there.`,
    )
}
