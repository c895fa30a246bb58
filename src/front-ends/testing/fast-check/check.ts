import { randomInt } from 'node:crypto'
import * as fc from 'fast-check'
import { findCallerFile } from '../../../platform/caller-file.ts'
import { describeRunningTest } from '../../../platform/corpus/current-test.ts'
import { describeOrigin, type FailureOrigin } from '../../../platform/runner/reports/ending-text.ts'
import { Campaign, listSeeds } from '../../../search/campaign/campaign.ts'
import { leaveLateRunUndecided } from '../../../search/campaign/long-runs.ts'
import { searchPolicies } from '../../../search/campaign/searches.ts'
import {
  type CampaignRequest,
  type CampaignSchedule,
  listWork,
  scheduleCampaign,
} from '../../../search/campaign/stages.ts'
import { searchStages } from '../../../search/runs/run-kinds.ts'
import { formatRunName } from '../../../search/runs/run-name.ts'
import { runToEnd } from '../../../search/runs/run-sequence.ts'
import { describeSystematicFailure } from '../../../search/systematic/call-coverage.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Swarm } from '../../../simulator/simulation/scenario/scenario.ts'
import { isScenario, type Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { addHiddenValuesNote } from '../../../simulator/trace/credentials.ts'
import { announcePlan, explainFailure, type FailingPlan } from '../explained-failure.ts'
import type { FailurePublisher } from '../failure-publisher.ts'
import { HistorySamples } from '../history-samples.ts'
import { plainPalette } from '../palette.ts'
import { withOutputOfOneRun } from '../passing-output.ts'
import {
  describeFailedScript,
  findUnexpectedViolation,
  resolveProperty,
  scriptRunsMax,
} from '../property-under-test.ts'
import { printDiagnostics } from '../report-diagnostics.ts'
import { ScenarioCall } from '../scenario-call.ts'
import { testSavedFailures } from '../scenario-test.ts'
import { watchForStalls } from '../stall-notice.ts'
import { muteIfReplaying, noteUnusedStep } from '../step-debugging.ts'
import {
  announceAssertionFailure,
  explainAssertionFailure,
  replayAssertionFailures,
} from './assertion-failures.ts'
import { AssertionOwner } from './assertion-owner.ts'
import { type CheckOptions, checkOptions, checkRuns, defaultRuns } from './check-options.ts'
import { concludeCheck } from './check-verdict.ts'
import {
  type CheckContext,
  fails,
  InvalidAssertion,
  type PlanResults,
  ReturnedFalse,
  requireVerdict,
  runPlans,
  toPredicate,
} from './plan-runs.ts'
import { shrinkPlan } from './plan-shrinking.ts'
import { findVariedParameters, recordParameters } from './plan-sources.ts'
import { findPlanSource, findSourceOfPlan, plans } from './plans.ts'
import {
  describeOutdatedOperations,
  findSearchObstacle,
  toOmissionReason,
  withGeneratedOperations,
} from './search-scope.ts'

/**
 * Runs a scenario under many fast-check plans, after replaying its saved failures.
 *
 * @example
 * ```ts
 * it('is safe', () => check(lock, { runs: 100 }))
 * ```
 * @throws Error if the test fails, with its explained counterexample, or is undecided.
 * @throws UsageError for an `assert` that is asynchronous or returns something other than a
 *   boolean.
 */
export function check<S extends Scenario>(scenario: S, options?: CheckOptions<S['nodes']>): void
export function check(scenario: Scenario, options: CheckOptions = {}): void {
  const { runner, file } = describeRunningTest()
  const test = runner === 'node' ? findCallerFile() : file
  withOutputOfOneRun(() => checkPlans(scenario, options, test))
}

function checkPlans(
  scenario: Scenario,
  options: CheckOptions,
  test: string | undefined,
  earlier?: CheckContext,
): void {
  is.satisfying('a scenario', isScenario)(scenario, 'the first argument of check()')
  const { assert } = checkOptions(options, 'check()')
  watchForStalls()
  muteIfReplaying()
  const chosenRuns = options.runs ?? fc.readConfigureGlobal().numRuns
  const runs = checkRuns(chosenRuns ?? defaultRuns, 'fc.configureGlobal({ numRuns })')
  const property =
    assert === undefined || typeof assert === 'function' ? null : resolveProperty(scenario, assert)
  is.ensure(
    // Only statistical properties have a `judge`, which needs many runs.
    property?.judge === undefined,
    `check() cannot decide the distribution '${property?.name}' run by run; write expect(scenario).toUphold('${property?.name}').`,
  )
  const call =
    earlier?.call ??
    new ScenarioCall(scenario, options, { kind: 'check', testFile: test, property })
  const checked = call.scenario
  const seed = Number(
    call.search.seed ?? options.seed ?? fc.readConfigureGlobal().seed ?? randomInt(2 ** 31),
  )
  const given = options.plan ?? plans(checked)
  const varied = findVariedParameters(checked, given)
  let operations = findPlanSource(given)?.constraints.operations
  const searched = withGeneratedOperations(checked, operations)
  const histories = new HistorySamples()
  const context: CheckContext = {
    plans: recordParameters(checked, given, varied).map((plan) => {
      // Behind a filter or a chain, only the plans show that their operations are generated.
      operations ??= findSourceOfPlan(plan)?.constraints.operations
      return plan
    }),
    scenario: checked,
    passes:
      typeof assert === 'function'
        ? toPredicate(checked, (run) => histories.observe(() => assert(run)))
        : (run) => isExpectedOutcome(checked, run),
    options: { ...options, runs, seed },
    campaign: createCampaign(searched),
    call,
    owner:
      earlier?.owner ??
      (typeof assert === 'function' ? new AssertionOwner(options, test) : undefined),
  }
  context.campaign.countDepartures()
  replayCorpus(context, varied)
  if (call.request) {
    noteUnusedStep(scenario.title)
    return
  }
  const request: CampaignRequest = {
    // A path repeats a failing plan, so nothing comes before it.
    offered: searchStages.filter(
      (kind) => options.path === undefined || searchPolicies[kind].isAimed,
    ),
    seedCount: runs === Infinity ? defaultRuns : runs,
    firstNumber: seed,
    isOfOneProperty: property !== null,
    obstacle: toOmissionReason(scenario, findSearchObstacle(checked, given, assert)),
    effort: 'quick',
    turns: 'all',
  }
  const results = runStages(context, scheduleCampaign(searched, request))
  requireVerdict(results)
  if (!results.failed) {
    context.campaign.noteOmissions(
      scheduleCampaign(withGeneratedOperations(checked, operations), request),
    )
    const scriptRuns = Array.from(listSeeds(1, Math.min(runs, scriptRunsMax)), (seed) => ({ seed }))
    const diagnostics = [
      ...(chosenRuns === undefined ? describeFewerPlans(scenario) : []),
      ...describeFailedScript(scenario, property, scriptRuns),
    ]
    if (concludeCheck(context, { results, histories, diagnostics }) === 'passed')
      noteUnusedStep(scenario.title)
    else checkPlans(scenario, { ...options, runs: defaultRuns }, test, context)
    return
  }
  printDiagnostics(scenario, context.campaign.batch.diagnostics)
  if (results.errorInstance instanceof InvalidAssertion) throw results.errorInstance
  const found = describeFailingPlan(results, context.options)
  const publisher = announce(context, results.counterexample![0], found, results.errorInstance)
  // Only fast-check can shrink what the user has built around `plans`, such as a cluster's size.
  const shrink = () => shrinkPlan(context, results, publisher.loopLimit)
  const shrunk = findPlanSource(given) ? undefined : shrink()
  const { counterexample, errorInstance } = shrunk ?? results
  throw (
    explainViolation(context, counterexample![0], found, publisher, errorInstance) ??
    explainAssertionFailure(context, shrunk ?? shrink(), found, publisher)
  )
}

function createCampaign(scenario: Scenario): Campaign {
  return new Campaign(scenario, (options, kind) => {
    const run = simulate(scenario, options)
    return kind === 'long' ? leaveLateRunUndecided(run) : run
  })
}

/**
 * Runs fast-check's plans in the place of a campaign's seeds.
 * @throws Error if the run of a search fails.
 */
function runStages(context: CheckContext, schedule: CampaignSchedule): PlanResults {
  const { campaign } = context
  const { path } = context.options
  const { firstNumber: seed, seedCount } = schedule
  // Our shrinker knows the structure of plans, so fast-check stops at the first failure.
  const parameters = { seed, ...(path !== undefined && { path }), endOnFailure: true }
  let hasMorePlans = true
  function* listPlanSlots(): Generator<void> {
    while (hasMorePlans) yield
  }
  const allWork = listWork(schedule, listPlanSlots(), () => campaign.tally)
  let isSearching = false
  // fast-check owns the loop over the plans, so the stages advance from within its predicate.
  const searchUntilNextPlan = () => {
    isSearching = true
    for (
      let work = allWork.next().value;
      work && work.kind !== 'seed';
      work = allWork.next().value
    ) {
      runToEnd(campaign.iterateSearch(work, { seedCount }))
      requirePassingSearch(context)
    }
    isSearching = false
  }
  searchUntilNextPlan()
  let planCount = 0
  const results = runPlans(context, parameters, (plan) => {
    if (planCount++ > 0) searchUntilNextPlan()
    return campaign.run(plan)
  })
  // fast-check takes any error for a failure of the current plan.
  if (isSearching) throw results.errorInstance
  hasMorePlans = false
  if (!results.failed && !results.interrupted) searchUntilNextPlan()
  return results
}

function requirePassingSearch(context: CheckContext): void {
  const plan = context.campaign.failures[0]?.runs[0]?.plan
  if (plan === undefined) return
  const { seeds } = context.campaign.batch
  const summary =
    seeds === 0
      ? describeSystematicFailure(plan)
      : `All ${seeds} plans pass, but ${formatRunName(plan.seed)}, which followed them, fails.`
  const found = describeOrigin(plan.seed, summary)
  const publisher = announce(context, plan, found)
  throw explainViolation(context, plan, found, publisher) ?? context.call.createError(summary)
}

/** For a pass with the default number of plans: says if the scenario declares more seeds. */
function describeFewerPlans({ seeds = defaultRuns }: Scenario): Diagnostic[] {
  if (seeds <= defaultRuns) return []
  const message = `check makes ${defaultRuns} plans by default, but the scenario declares ${seeds} seeds. To try as many, pass { runs: ${seeds} }.`
  return [{ code: 'few-plans', subject: 'runs', message }]
}

/** @throws Error if a saved failure still fails, or cannot be replayed. */
function replayCorpus(context: CheckContext, varied: Swarm): void {
  // A failure with another value of a fixed parameter is skipped, unless some runs draw that one.
  const scenario =
    Object.keys(varied).length === 0
      ? context.scenario
      : { ...context.scenario, guidedSwarm: { ...context.scenario.guidedSwarm, ...varied } }
  // The user's own assertion may accept an undecided run.
  const failsTest = (run: Run) =>
    typeof context.options.assert !== 'function' || fails(context, run.plan)
  const outcome = testSavedFailures({ ...context, scenario }, failsTest, (plan, path) =>
    describeOutdatedOperations(context.options.plan, plan, path),
  )
  if (outcome !== null) throw context.call.createError(outcome.text(plainPalette))
  if (context.owner || context.call.request?.failure.failsAssertion)
    replayAssertionFailures({ ...context, scenario })
}

/**
 * The message of an error thrown by an assertion, or `null` if it would add nothing to the
 * explanation.
 */
function getAssertionMessage(error: unknown): string | null {
  if (error instanceof ReturnedFalse) return null
  if (!(error instanceof Error)) return String(error)
  // lightcone's matchers compute their message lazily, in a getter.
  const isExplanation = Object.getOwnPropertyDescriptor(error, 'message')?.get !== undefined
  return isExplanation ? null : error.message
}

/** Whether a run passed, or violated only properties that its scenario lists under `violates`. */
function isExpectedOutcome(scenario: Scenario, run: Run): boolean {
  return run.violations.length === 0
    ? run.verdict === 'passed'
    : !run.isUndecided && findUnexpectedViolation(scenario, run) === undefined
}

/** Announces a failure before it is shrunk, and saves it if the options say so. */
function announce(
  context: CheckContext,
  plan: Plan,
  found: FailureOrigin,
  thrown?: unknown,
): FailurePublisher {
  const folder = context.call.corpus
  const failing = findViolation(context, plan, found)
  return failing === null
    ? announceAssertionFailure(context, plan, { cause: thrown, found, folder })
    : announcePlan(failing, folder)
}

function findViolation(
  context: CheckContext,
  plan: Plan,
  found: FailureOrigin,
): FailingPlan | null {
  const { scenario, options } = context
  const run = simulate(scenario, { plan })
  const property = findUnexpectedViolation(scenario, run) ?? run.violations[0]?.property
  if (property === undefined) return null
  return {
    scenario,
    plan,
    property,
    found,
    call: context.call,
    search: { seed: options.seed },
    // With custom plans or a custom assertion, failures from other plans would be irrelevant.
    ...(options.plan === undefined && typeof options.assert !== 'function' && { others: [] }),
  }
}

/** Explains a failure by its violated property. Returns `null` if no violation accounts for it. */
function explainViolation(
  context: CheckContext,
  plan: Plan,
  found: FailureOrigin,
  publisher: FailurePublisher,
  thrown?: unknown,
): Error | null {
  const failing = findViolation(context, plan, found)
  if (failing === null) return null
  const { record, text } = explainFailure(failing, context.options, publisher)
  if (!fails(context, record.plan)) return null
  const explanation = text()
  const assertionMessage = thrown === undefined ? null : getAssertionMessage(thrown)
  return context.call.createError(
    assertionMessage === null
      ? explanation
      : addHiddenValuesNote(
          `✗ The assertion fails: ${publisher.filter.hide(assertionMessage)}\n\n${explanation}`,
        ),
  )
}

function describeFailingPlan(
  { numRuns, seed }: PlanResults,
  { runs, path }: CheckContext['options'],
): FailureOrigin {
  const details = path === undefined ? `Plan ${numRuns} of ${runs} fails.` : 'The plan fails again.'
  return describeOrigin(seed, details)
}
