// The `toUphold` matcher. For a scenario it replays the saved failures, runs the seeds, and then
// guided runs, in which a search picks the faults. A plan is a run's inputs.

import type { MatcherState } from 'vitest'
import { saveFailure } from '../../corpus/corpus.ts'
import { defaultCorpusFolder } from '../../corpus/project.ts'
import { GuidedRunScheduler } from '../../explore/guided/guided-run-budget.ts'
import { formatRunName } from '../../explore/guided/run-name.ts'
import { createFailureRecord } from '../../explore/replay/create-failure-record.ts'
import { parseToken } from '../../explore/replay/token.ts'
import { findOtherFailures } from '../../explore/shrink/other-failures.ts'
import type { Property } from '../../simulator/checkers/property.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import * as is from '../../simulator/options/checks.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import { isScenario, type Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { type ExplainedFailure, explainFailure, type FailingPlan } from '../explained-failure.ts'
import { corpusChecks, explanationChecks } from '../failure-options.ts'
import {
  declaresProperty,
  getPropertyOutcome,
  resolveProperty,
  withOnlyProperty,
} from '../property-under-test.ts'
import {
  findFailingSavedFailure,
  formatUndecided,
  type ReplayedPlan,
  replaySavedFailure,
  requireCorpus,
} from '../saved-plans.ts'
import { locateScenario } from '../scenario-file.ts'
import { type Expectation, getPalette, type MatcherResult, toMatcherResult } from './expectation.ts'
import { getReplayableScenario, getReplayOptions, isRun } from './received.ts'

/** How a failure is explained. */
export interface ExplainedOptions {
  /**
   * How long to shrink a failure, in µs of real time.
   * @defaultValue 5 s
   */
  readonly budget?: Micros
  /** The file that exports the scenario by default. Found automatically under vitest. */
  readonly file?: string
}

/** Which runs must uphold the property, and what happens to a failure. */
export interface UpholdOptions extends ExplainedOptions {
  /**
   * For a scenario: the number of seeds, starting at 1, or the first and the last seed.
   * @defaultValue 100
   */
  readonly seeds?: number | readonly [first: number, last: number]
  /** For a scenario: a failure, encoded as the string in its report, to run instead of seeds. */
  readonly token?: string
  /**
   * The folder of saved failures, which are replayed before any seed; `false` for none.
   * @defaultValue `corpus` in the project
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
    seeds: is.either(
      Array.isArray,
      is.range({ example: '[101, 200]', min: Number.MIN_SAFE_INTEGER }),
      is.integer(),
    ),
    token: is.name(),
  },
  [],
  // Names that other tools use, with the option to suggest for each.
  { runs: 'seeds', numRuns: 'seeds' },
)

/** `expect(run).toUphold(property)`, and `expect(scenario).toUphold(property, { seeds: 1000 })`. */
export function toUphold(
  this: MatcherState,
  received: unknown,
  propertyOrName: Property | string,
  options: UpholdOptions = {},
): MatcherResult {
  checkUpholdOptions(options, 'toUphold()')
  if (isRun(received))
    return toMatcherResult(this, toUphold, checkRun(this, received, propertyOrName, options))
  if (!isScenario(received))
    throw new UsageError(
      'Expected a run or a scenario, as in expect(simulate(scenario, { seed: 1 })).toUphold(…) or expect(scenario).toUphold(…).',
    )
  const property = resolveProperty(received, propertyOrName)
  const scenario = withOnlyProperty(received, property)
  const { token } = options
  const context: UpholdContext = {
    scenario,
    property,
    isDeclared: declaresProperty(received, property),
    expectsNoViolations: received.violates.length === 0,
    options,
  }
  const found = token === undefined ? null : checkToken(this, context, token)
  return toMatcherResult(this, toUphold, found ?? checkScenario(this, context))
}

function checkRun(
  state: MatcherState,
  run: Run,
  propertyOrName: Property | string,
  options: UpholdOptions,
): Expectation {
  const scenario = getReplayableScenario(run)
  const property = resolveProperty(scenario, propertyOrName)
  // Only statistical (distribution) properties have a `judge`.
  if (property.judge !== undefined)
    throw new UsageError(
      `Expected a property that one run can uphold, got the distribution '${property.name}', which needs many runs; write expect(scenario).toUphold('${property.name}').`,
    )
  is.ensure(
    options.seeds === undefined && options.token === undefined,
    'toUphold() got seeds or a token for a single run. Pass the scenario instead: expect(scenario).toUphold(…).',
  )
  const checked = withOnlyProperty(scenario, property)
  const wasChecked =
    run.verdict === 'passed' && [...scenario.holds, ...scenario.violates].includes(property)
  // Another property's violation may have ended the run early, so repeat it with only this
  // property.
  const checkedRun = wasChecked ? run : simulate(checked, getReplayOptions(run, scenario))
  const outcome = getPropertyOutcome(checkedRun)
  return {
    isMet: outcome === (state.isNot ? 'violated' : 'upheld'),
    text: () => {
      if (outcome === 'undecided') return formatUndecided(property.name, 'The run')
      if (state.isNot) return `Expected the run not to uphold '${property.name}', but it does.`
      const violated = checkedRun.violations[0]!.property
      const isDeclared = declaresProperty(scenario, property)
      const failing = {
        scenario: checked,
        plan: run.plan,
        property: violated,
        isOfSeed: false,
        isDeclared,
      }
      return explainInTest(state, options, failing).text(getPalette(state))
    },
  }
}

/** The scenario and property under test, with the matcher's options. */
interface UpholdContext {
  readonly scenario: Scenario
  readonly property: Property
  /** Whether the scenario itself lists the property, so that the command line can check it. */
  readonly isDeclared: boolean
  /**
   * Whether the scenario expects no property to fail. Guided runs are skipped otherwise, because an
   * expected violation could cause any other.
   */
  readonly expectsNoViolations: boolean
  readonly options: UpholdOptions
}

function checkToken(state: MatcherState, context: UpholdContext, token: string): Expectation {
  const { scenario, property } = context
  const failure = parseToken(token)
  if (failure.property !== property.name)
    throw new UsageError(
      `Expected the token of a run that violated '${property.name}', got one of '${failure.property}'.`,
    )
  const replayed = replaySavedFailure(scenario, failure)
  const { finding: outcome } = replayed
  return {
    isMet: outcome === (state.isNot ? 'violated' : 'upheld'),
    text: () => {
      if (outcome === 'undecided') return formatUndecided(property.name, 'The saved run')
      if (state.isNot)
        return `Expected the saved run to violate '${property.name}' still, but the property holds in it now.`
      return explainSavedFailure(state, context, replayed).text(getPalette(state))
    },
  }
}

/** Replays the saved failures, and then runs the seeds. */
function checkScenario(state: MatcherState, context: UpholdContext): Expectation {
  const { scenario, property, options } = context
  const range = getSeedRange(options)
  if (property.judge !== undefined) return checkDistribution(state, scenario, property.judge, range)
  const { corpus, save = false, file } = options
  const location = locateScenario(scenario, { file, test: state.testPath })
  if (save) requireCorpus({ ...context, name: location.name }, corpus)
  const failing = findFailingSavedFailure(scenario, location, corpus)
  if (failing === null) return checkSeeds(state, context, range)
  if ('message' in failing) return { isMet: false, text: () => failing.message }
  return {
    isMet: state.isNot,
    text: () =>
      explainSavedFailure(state, context, failing, failing.found).text(
        getPalette(state),
        failing.saved,
      ),
  }
}

/** A distribution property is decided over all seeds together. */
function checkDistribution(
  { isNot }: MatcherState,
  scenario: Scenario,
  decide: NonNullable<Property['judge']>,
  [first, last]: readonly [first: number, last: number],
): Expectation {
  const values: number[] = []
  let unit = ''
  for (let seed = first; seed <= last; seed++) {
    const { measured } = simulate(scenario, { seed }).properties[0]!
    if (measured === undefined) continue
    values.push(measured.value)
    unit = measured.unit
  }
  const { answer: verdict, sentence: reason } = decide(values, unit)
  return {
    isMet: verdict === (isNot ? 'violated' : 'holds'),
    text: () =>
      `Expected '${scenario.holds[0]!.name}' ${isNot ? 'not ' : ''}to hold over ${last - first + 1} seeds, but ${reason}.`,
  }
}

/** At most this many failures are shrunk; the smallest result is reported. */
const shrinkCandidatesMax = 5

/** The seeds that violate the same property or throw the same type of error in the same place. */
interface DistinctFailure {
  readonly count: number
  /** The shortest of their runs, which shrink best. */
  readonly runs: readonly Run[]
}

function compareLengths(a: Run, b: Run): number {
  return a.events - b.events
}

function formatOtherFailure({ count, runs }: DistinctFailure): string {
  const { plan, violations } = runs[0]!
  const seeds = count === 1 ? `seed ${plan.seed}` : `${count} of them, such as seed ${plan.seed}`
  return `\nA different failure occurs in ${seeds}: ${identifyFailure(violations[0]!)}`
}

function checkSeeds(
  state: MatcherState,
  { scenario, property, isDeclared, expectsNoViolations, options }: UpholdContext,
  [first, last]: readonly [first: number, last: number],
): Expectation {
  const seedCount = last === first ? '1 seed' : `${last - first + 1} seeds`
  const byIdentity = new Map<string, DistinctFailure>()
  let [failed, undecided, exercised] = [0, 0, 0]
  const guidedRuns = new GuidedRunScheduler(scenario)
  for (let seed = first; seed <= last; seed++) {
    const run = simulate(scenario, { seed })
    guidedRuns.recordRun(run)
    const outcome = getPropertyOutcome(run)
    if (outcome === 'undecided') undecided++
    if (run.properties.some(({ name, exercised: times }) => name === property.name && times > 0))
      exercised++
    if (outcome !== 'violated') continue
    failed++
    const identity = identifyFailure(run.violations[0]!)
    const { count = 0, runs = [] } = byIdentity.get(identity) ?? {}
    const shortestRuns = [...runs, run].sort(compareLengths).slice(0, shrinkCandidatesMax)
    byIdentity.set(identity, { count: count + 1, runs: shortestRuns })
  }
  const [explained, ...unexplained] = [...byIdentity.values()].sort((a, b) =>
    compareLengths(a.runs[0]!, b.runs[0]!),
  )
  const failures = explained?.runs ?? []
  // Whether a seed failed, as opposed to only a guided run.
  const isOfSeed = failures.length > 0
  const [
    shortest = expectsNoViolations && first < last ? guidedRuns.runWithinBudget(first) : null,
  ] = failures
  if (shortest && !state.isNot) {
    const { plan, violations } = shortest
    const violated = violations[0]!.property
    const others = isOfSeed
      ? () => failures.slice(1).map((run) => run.plan)
      : (stop: () => boolean) => findOtherFailures(scenario, plan, violated, { stop })
    const found = isOfSeed
      ? `${failed} of ${seedCount} ${failed === 1 ? 'fails' : 'fail'}; the shortest run is that of seed ${plan.seed}.${unexplained.map(formatOtherFailure).join('')}`
      : `None of ${seedCount} fails, but ${formatRunName(plan.seed)}, which followed them, does.`
    const failing = { scenario, plan, property: violated, found, isOfSeed, isDeclared, others }
    let cached: ExplainedFailure | null = null
    const failure = () => {
      cached ??= explainInTest(state, options, failing)
      return cached
    }
    const { corpus = defaultCorpusFolder(), save = false } = options
    const saved = save && corpus !== false ? saveFailure(corpus, failure().record) : undefined
    if (save && corpus !== false) {
      const { engine, scenario: name } = failure().record
      for (const { plan, violations } of unexplained.map(({ runs }) => runs[0]!)) {
        const source = { engine, scenario: name }
        saveFailure(corpus, createFailureRecord(scenario, plan, violations[0]!.property, source))
      }
    }
    return { isMet: false, text: () => failure().text(getPalette(state), saved) }
  }
  return {
    isMet: state.isNot ? shortest !== null : undecided === 0 && exercised > 0,
    text: () => {
      if (undecided > 0) return formatUndecided(property.name, `${undecided} of ${seedCount}`)
      if (exercised === 0)
        return `'${property.name}' was never exercised in ${seedCount} of '${scenario.title}', so it held only vacuously.`
      return `Expected some of ${seedCount} of '${scenario.title}' to violate '${property.name}', but all uphold it.`
    },
  }
}

function getSeedRange({ seeds = 100 }: UpholdOptions): readonly [first: number, last: number] {
  return typeof seeds === 'number' ? [1, seeds] : seeds
}

/** Shrinks and explains a failing plan, locating its scenario's file from the current test. */
export function explainInTest(
  state: MatcherState,
  { budget, file }: ExplainedOptions,
  failing: Omit<FailingPlan, 'file'>,
): ExplainedFailure {
  const { name } = locateScenario(failing.scenario, { file, test: state.testPath })
  return explainFailure({ ...failing, file: name }, budget)
}

function explainSavedFailure(
  state: MatcherState,
  { scenario, isDeclared, options }: UpholdContext,
  { failure, run }: ReplayedPlan,
  found = 'It is a failure that was saved before.',
): ExplainedFailure {
  const { plan } = failure
  const property = run.violations[0]!.property
  return explainInTest(state, options, {
    scenario,
    plan,
    property,
    found,
    isOfSeed: false,
    isDeclared,
  })
}
