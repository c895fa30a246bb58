import type { MatcherState } from 'vitest'
import { hasProperty } from '../../../failures/replay/adapt-failure.ts'
import { isShrunkPlan } from '../../../failures/replay/failure-record.ts'
import { readFailure } from '../../../platform/corpus/corpus.ts'
import { replayVariable } from '../../../platform/corpus/inline-failure.ts'
import { describeNameAsSeed, type NamedFailure } from '../../../platform/corpus/named-replay.ts'
import { withRegion } from '../../../platform/corpus/region/region.ts'
import { assertionNote } from '../../../platform/corpus/replay-saved.ts'
import { createReplayError, replaySavedFailures } from '../../../platform/corpus/replay-selected.ts'
import { parseToken } from '../../../platform/corpus/token.ts'
import { expandToken } from '../../../platform/corpus/token-original.ts'
import { CredentialFilter } from '../../../platform/credentials/credential-filter.ts'
import { runQuietly } from '../../../platform/runner/campaign/quiet-runs.ts'
import { runForDebugger, whileMuted } from '../../../platform/runner/debugger/muting.ts'
import type { FailureOrigin } from '../../../platform/runner/reports/ending-text.ts'
import { listRunDiagnostics } from '../../../search/campaign/batch-diagnostics.ts'
import { listSeeds } from '../../../search/campaign/campaign.ts'
import { formatSeedCount } from '../../../search/campaign/reason-text.ts'
import { namesSearch } from '../../../search/runs/run-name.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { assert, UsageError } from '../../../simulator/kernel/errors.ts'
import * as is from '../../../simulator/options/checks.ts'
import { refuseExtraArgument } from '../../../simulator/options/extra-arguments.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import { type Plan, planOf } from '../../../simulator/simulation/scenario/plan.ts'
import { isScenario, type Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { findCounterpart } from '../../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { type Run, runsWithInjectedFaults } from '../../../simulator/simulation/simulation.ts'
import { formatMessageSuffix } from '../../../simulator/trace/violation-text.ts'
import { announcePlan, explainFailure } from '../explained-failure.ts'
import {
  checkSeeds,
  corpusChecks,
  explanationChecks,
  type ReportOptions,
} from '../failure-options.ts'
import { withOutputOfOneRun } from '../passing-output.ts'
import {
  describeFailedScript,
  describeVacuousRun,
  findUnexpectedViolation,
  getPropertyOutcome,
  resolveProperty,
  scriptRunsMax,
  withOnlyProperty,
} from '../property-under-test.ts'
import { reportDiagnostics } from '../report-diagnostics.ts'
import { describeSavedOrigin } from '../report-ending.ts'
import { formatUndecided } from '../saved-plans.ts'
import { ScenarioCall } from '../scenario-call.ts'
import { type ScenarioTest, testScenario } from '../scenario-test.ts'
import { createFailureAnnouncer } from '../shrinking-progress.ts'
import { stopAtStartUpCrash } from '../start-up-crash.ts'
import { noteUnusedStep } from '../step-debugging.ts'
import { type Expectation, getPalette, type MatcherResult, toMatcherResult } from './expectation.ts'
import { getReplayOptions, getScenario, isInlineTest, isRun } from './received.ts'

/** How a failure is explained. */
export interface ExplainedOptions extends ReportOptions {
  /** The file that exports the scenario by default. Found automatically under vitest. */
  readonly file?: string
}

/** Which runs must uphold the property, and what happens to a failure. */
export interface UpholdOptions extends ExplainedOptions {
  /**
   * For a scenario: the number of seeds, starting at 1, or the first and the last seed. If it is
   * given, all of them run even after a failure.
   * @defaultValue 100, or the scenario's `seeds` if no property is named
   */
  readonly seeds?: number | readonly [first: number, last: number]
  /** For a scenario: a failure, encoded as the string in its report, to run instead of seeds. */
  readonly token?: string
  /** For a scenario: the file of one saved failure, to run instead of seeds. */
  readonly replay?: string
  /**
   * The folder of saved failures, which are replayed before any seed; `false` for none.
   * @defaultValue `corpus` in the project, or `__failures__` beside the test if no file exports the scenario
   */
  readonly corpus?: string | false
  /**
   * Whether to save a new failure in the corpus, shrunk.
   * @defaultValue false
   */
  readonly save?: boolean
}

const checkUpholdOptions = is.options<UpholdOptions>(
  {
    ...explanationChecks,
    ...corpusChecks,
    seeds: checkSeeds,
    token: is.name(),
    replay: is.name(),
  },
  [],
  // Names that other tools use, with the option to suggest for each.
  { runs: 'seeds', numRuns: 'seeds' },
)

/** `expect(scenario).toUphold(options)`, and the same for one property or one run. */
export function toUphold(
  this: MatcherState,
  received: unknown,
  first?: Property | string | UpholdOptions,
  second?: UpholdOptions,
): MatcherResult {
  refuseExtraArgument('toUphold', 3, arguments)
  const namesProperty = second !== undefined || !isOptions(first)
  const propertyOrName = namesProperty ? (first as Property | string) : null
  const options = checkUpholdOptions((namesProperty ? second : first) ?? {}, 'toUphold()')
  if (!isRun(received) && !isScenario(received))
    throw new UsageError(
      'Expected a run or a scenario, as in expect(scenario).toUphold() or expect(simulate(scenario, { seed: 1 })).toUphold().',
    )
  const scenario = isRun(received) ? getScenario(received) : received
  const property = namesProperty ? resolveProperty(scenario, propertyOrName!) : null
  const { token, replay } = options
  is.ensure(
    token === undefined || replay === undefined,
    'toUphold() got both a token and a file to replay. Pass only one.',
  )
  const saved = token ?? replay
  const test = () =>
    saved === undefined
      ? checkScenario(this, scenario, property, options)
      : whileMuted(() =>
          checkSaved(
            this,
            scenario,
            property,
            token ? { failure: parseToken(token) } : { path: saved, failure: readFailure(saved) },
            options,
          ),
        )
  const counterpart = property && isRun(received) ? findCounterpart(scenario, property) : property
  // A run has printed its lines already.
  const checkGiven = () =>
    isRun(received)
      ? runQuietly(() => checkRun(this, received, counterpart, options)).result
      : withOutputOfOneRun(test, ({ isMet }) => isMet)
  const isOfOneRun = isRun(received) || saved !== undefined
  const expectation =
    (isOfOneRun && checkRequestedRun(this, scenario, counterpart, options)) || checkGiven()
  if (expectation.isMet) noteUnusedStep(scenario.title)
  return toMatcherResult(this, toUphold, expectation)
}

function isOptions(value: unknown): boolean {
  return value === undefined || (is.isObject(value) && !('monitor' in value))
}

function checkRun(
  state: MatcherState,
  run: Run,
  property: Property | null,
  options: UpholdOptions,
): Expectation {
  const scenario = getScenario(run)
  // Only statistical (distribution) properties have a `judge`.
  if (property?.judge !== undefined)
    throw new UsageError(
      `Expected a property that one run can uphold, got the distribution '${property.name}', which needs many runs; write expect(scenario).toUphold('${property.name}').`,
    )
  is.ensure(
    (options.seeds ?? options.token ?? options.replay) === undefined,
    'toUphold() got seeds or a saved failure for a single run. Pass the scenario instead: expect(scenario).toUphold(…).',
  )
  const checked = withOnlyProperty(scenario, property)
  const isInjected = runsWithInjectedFaults.has(run)
  const isRepeatable = !isInjected && !isInlineTest(scenario)
  // The diagnostics of a run may be those of its other properties.
  const needsOwnDiagnostics = isRepeatable && run.diagnostics !== undefined
  const wasChecked =
    property === null ||
    ([noCrash, ...scenario.holds, ...scenario.violates].includes(property) &&
      ((run.verdict === 'passed' && !needsOwnDiagnostics) ||
        (!isRepeatable && findUnexpectedViolation(checked, run) === property.name)))
  // Another property's violation may have ended the run early, so repeat it with only this
  // property.
  const checkedRun = wasChecked ? run : simulate(checked, getReplayOptions(run, scenario))
  const violated = findUnexpectedViolation(checked, checkedRun)
  if (violated === undefined) {
    const diagnostics = [
      ...listRunDiagnostics(checked, checkedRun, property !== null),
      ...describeVacuousRun(checked, checkedRun),
      ...(isRepeatable && usesNameAsSeed(scenario, run)
        ? [describeNameAsSeed(run.plan.seed, 'simulate() repeats no search')]
        : []),
      ...(wasChecked
        ? []
        : describeFailedScript(scenario, property, [getReplayOptions(run, scenario)])),
    ]
    reportDiagnostics(scenario, diagnostics, state.currentTestName)
  }
  const subject = property === null ? 'its properties' : `'${property.name}'`
  if (checkedRun.verdict === 'undecided' || (checkedRun.isUndecided && violated === undefined))
    return { isMet: false, text: () => formatUndecided('The run') }
  return {
    isMet: state.isNot
      ? violated !== undefined &&
        includesProperty(
          checkedRun.violations.map((it) => it.property),
          property,
        )
      : violated === undefined,
    text: () => {
      if (violated === undefined) return `Expected the run not to uphold ${subject}, but it does.`
      if (!isRepeatable)
        return new CredentialFilter(scenario, run).hideInReport(
          `${isInjected ? 'After the injected faults, ' : ''}'${violated}' does not hold${formatMessageSuffix(run.violations.find((it) => it.property === violated)!)}`,
        )
      const call = createRunCall(state, scenario, property, options)
      const failing = { scenario: checked, plan: run.plan, property: violated, call }
      return explainFailure(failing, options).text(getPalette(state))
    },
  }
}

function usesNameAsSeed(scenario: Scenario, { plan }: Run): boolean {
  return namesSearch(plan.seed) && equal(plan, planOf(scenario, plan.seed))
}

function checkSaved(
  state: MatcherState,
  scenario: Scenario,
  named: Property | null,
  saved: NamedFailure,
  options: UpholdOptions,
): Expectation {
  const { failure } = saved
  is.ensure(
    !failure.failsAssertion,
    `toUphold() cannot replay this failure: its run ${assertionNote}.`,
  )
  // If the scenario has lost the saved property, the named one or any other takes its place.
  const isDeclared = hasProperty(scenario, failure)
  const property = named ?? (isDeclared ? resolveProperty(scenario, failure.property) : null)
  if (isDeclared && property && failure.property !== property.name)
    throw new UsageError(
      `Expected a saved run that violated '${property.name}', got one of '${failure.property}'.`,
    )
  const checked = named || state.isNot ? withOnlyProperty(scenario, property) : scenario
  // `.not` is about the plan itself.
  const searches = !state.isNot
  const record = searches && saved.path === undefined ? expandToken(scenario, failure) : failure
  const selected = { ...saved, failure: record, role: searches ? 'pinned' : 'requested' } as const
  const replayed = replaySavedFailures(checked, [selected], { searches }).next().value!
  if ('error' in replayed) throw createReplayError(replayed)
  assert(replayed.status === 'replayed', 'a named failure is not tentative')
  const { note, region, diagnostics } = replayed
  const { run } = replayed.result
  const finding = getPropertyOutcome(run)
  // Otherwise the report has that run.
  if (finding !== 'violated' || state.isNot)
    withRegion(region, () => runForDebugger(checked, run.plan))
  if (finding === 'upheld')
    reportDiagnostics(scenario, [
      ...listRunDiagnostics(checked, run, checked !== scenario),
      ...diagnostics,
    ])
  return {
    isMet: finding === (state.isNot ? 'violated' : 'upheld'),
    text: () => {
      if (finding === 'undecided') return formatUndecided('The saved run')
      if (state.isNot)
        return `Expected the saved run to violate '${property?.name ?? failure.property}' still, but the property holds in it now.`
      const failing = {
        keepsPlan: isShrunkPlan(failure, run.plan),
        scenario: checked,
        plan: run.plan,
        property: run.violations[0]!.property,
        found: describeSavedOrigin(selected, note),
        call: createRunCall(state, scenario, property, options),
      }
      const explain = () => explainFailure(failing, options).text(getPalette(state))
      return withRegion(region, () => whileMuted(explain))
    },
  }
}

function checkScenario(
  state: MatcherState,
  scenario: Scenario,
  property: Property | null,
  options: UpholdOptions,
): Expectation {
  const { seeds = (property === null ? scenario.seeds : undefined) ?? 100 } = options
  const [first, last] = typeof seeds === 'number' ? [1, seeds] : seeds
  // A report's regression test names its seed in this way.
  const namesOneSeed = typeof seeds !== 'number' && first === last
  const kind = state.isNot ? 'negated' : 'seeds'
  const call = new ScenarioCall(scenario, options, { kind, testFile: state.testPath, property })
  const test: ScenarioTest = { scenario: call.scenario, call, options }
  const announce = (plan: Plan, name: string, found: FailureOrigin) =>
    announcePlan({ ...test, plan, property: name, found })
  const { verdict, violated, text } = testScenario(test, {
    seeds: listSeeds(first, last),
    firstGuidedRun: namesOneSeed ? null : first,
    withOneSeed: 'none',
    // A test that expects a violation must not end at another one.
    endsAtFailure: options.seeds === undefined && !state.isNot,
    isOfOneProperty: property !== null,
    scope: { extent: namesOneSeed ? 'sample' : 'whole' },
    ...(!state.isNot && { onProgress: createFailureAnnouncer(announce) }),
    ...(!(state.isNot || options.full || options.save) && {
      execute: stopAtStartUpCrash(test.scenario),
    }),
  })
  if (verdict === 'passed' && call.request === null)
    reportDiagnostics(
      scenario,
      describeFailedScript(
        scenario,
        property,
        Array.from(listSeeds(first, Math.min(last, first + scriptRunsMax - 1)), (seed) => ({
          seed,
        })),
      ),
    )
  return {
    isMet: state.isNot
      ? verdict === 'violated' && includesProperty(violated, property)
      : verdict === 'passed',
    text: () =>
      verdict === 'passed'
        ? `Expected some of ${formatSeedCount(last - first + 1)} of '${scenario.title}' to violate ${property === null ? 'a property' : `'${property.name}'`}, but all uphold it.`
        : text(getPalette(state)),
  }
}

/** A handler that throws is not the violation that `not.toUphold(property)` expects. */
function includesProperty(
  violated: readonly string[] | undefined,
  property: Property | null,
): boolean {
  return property === null || violated === undefined || violated.includes(property.name)
}

/** For a matcher that is given one run. */
export function createRunCall(
  { testPath }: MatcherState,
  scenario: Scenario,
  property: Property | null,
  options: ExplainedOptions,
): ScenarioCall {
  return new ScenarioCall(scenario, options, { kind: 'run', testFile: testPath, property })
}

/** Checks the run that the environment names, if that replaces the one that the matcher is given. */
export function checkRequestedRun(
  state: MatcherState,
  scenario: Scenario,
  property: Property | null,
  options: ExplainedOptions,
): Expectation | null {
  if (!process.env[replayVariable] || state.isNot) return null
  const { request } = createRunCall(state, scenario, property, options)
  return request && runQuietly(() => checkSaved(state, scenario, property, request, options)).result
}
