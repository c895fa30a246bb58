import type { MatcherState } from 'vitest'
import type { Property } from '../../checkers/property.ts'
import { saveFailure } from '../../corpus/corpus.ts'
import { usualCorpus } from '../../corpus/project.ts'
import { Games } from '../../explore/adversary/games-to-play.ts'
import { parseToken } from '../../explore/replay/token.ts'
import { otherFailures } from '../../explore/shrink/other-failures.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { isScenario, type Scenario } from '../../simulation/scenario.ts'
import { simulate } from '../../simulation/simulate.ts'
import type { Run } from '../../simulation/simulation.ts'
import { type ExplainedFailure, explainedFailure, type FailingPlan } from '../explained-failure.ts'
import { corpusChecks, explanationChecks } from '../failure-options.ts'
import { declares, findingOf, judgedBy, propertyOf } from '../judged-property.ts'
import {
  findFailingSaved,
  type ReplayedPlan,
  replayedPlan,
  requireCorpus,
  undecidedText,
} from '../saved-plans.ts'
import { locateScenario } from '../scenario-file.ts'
import { answer, type Expectation, type MatcherAnswer, paletteOf } from './expectation.ts'
import { isRun, sameRun, scenarioOfRun } from './received.ts'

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
  /** For a scenario: a saved failure to run instead of seeds. */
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
    seeds: is.either(Array.isArray, is.range('[101, 200]', Number.MIN_SAFE_INTEGER), is.integer()),
    token: is.name(),
  },
  [],
  { runs: 'seeds', numRuns: 'seeds' },
)

/** `expect(run).toUphold(property)`, and `expect(scenario).toUphold(property, { seeds: 1000 })`. */
export function toUphold(
  this: MatcherState,
  received: unknown,
  wanted: Property | string,
  options: UpholdOptions = {},
): MatcherAnswer {
  checkUpholdOptions(options, 'toUphold()')
  if (isRun(received)) return answer(this, toUphold, runUpholds(this, received, wanted, options))
  if (!isScenario(received))
    throw new UsageError(
      'Expected a run or a scenario, as in expect(simulate(scenario, { seed: 1 })).toUphold(…) or expect(scenario).toUphold(…).',
    )
  const property = propertyOf(received, wanted)
  const scenario = judgedBy(received, property)
  const { token } = options
  const judging: Judging = {
    scenario,
    property,
    isDeclared: declares(received, property),
    isSound: received.violates.length === 0,
    options,
  }
  const found = token === undefined ? null : tokenUpholds(this, judging, token)
  return answer(this, toUphold, found ?? scenarioUpholds(this, judging))
}

function runUpholds(
  state: MatcherState,
  run: Run,
  wanted: Property | string,
  options: UpholdOptions,
): Expectation {
  const scenario = scenarioOfRun(run)
  const property = propertyOf(scenario, wanted)
  if (property.judge !== undefined)
    throw new UsageError(
      `Expected a property that one run can uphold, got the distribution '${property.name}', which many decide; write expect(scenario).toUphold('${property.name}').`,
    )
  is.ensure(
    options.seeds === undefined && options.token === undefined,
    'toUphold() got seeds or a token for a single run. Pass the scenario instead: expect(scenario).toUphold(…).',
  )
  const judged = judgedBy(scenario, property)
  const wasJudged = run.verdict === 'passed' && [...scenario.holds, ...scenario.violates].includes(property)
  // What was judged beside it may have ended the run before its time: then it is run again for this property alone.
  const again = wasJudged ? run : simulate(judged, sameRun(run, scenario))
  const finding = findingOf(again)
  return {
    isMet: finding === (state.isNot ? 'violated' : 'upheld'),
    text: () => {
      if (finding === 'undecided') return undecidedText(property.name, 'The run')
      if (state.isNot) return `Expected the run not to uphold '${property.name}', but it does.`
      const violated = again.violations[0]!.property
      const isDeclared = declares(scenario, property)
      const failing = { scenario: judged, plan: run.plan, property: violated, isOfSeed: false, isDeclared }
      return explained(state, options, failing).text(paletteOf(state))
    },
  }
}

/** What of a scenario is to be judged, and how. */
interface Judging {
  readonly scenario: Scenario
  readonly property: Property
  readonly isDeclared: boolean
  /** Nothing is declared to break in the scenario, from which anything might follow. */
  readonly isSound: boolean
  readonly options: UpholdOptions
}

function tokenUpholds(state: MatcherState, judging: Judging, token: string): Expectation {
  const { scenario, property } = judging
  const failure = parseToken(token)
  if (failure.property !== property.name)
    throw new UsageError(
      `Expected the token of a run that violated '${property.name}', got one of '${failure.property}'.`,
    )
  const replayed = replayedPlan(scenario, failure)
  const { finding } = replayed
  return {
    isMet: finding === (state.isNot ? 'violated' : 'upheld'),
    text: () => {
      if (finding === 'undecided') return undecidedText(property.name, 'The saved run')
      if (state.isNot)
        return `Expected the saved run to violate '${property.name}' still, but the property holds in it now.`
      return explainedAgain(state, judging, replayed).text(paletteOf(state))
    },
  }
}

/** Saved failures first, and then seeds. */
function scenarioUpholds(state: MatcherState, judging: Judging): Expectation {
  const { scenario, property, options } = judging
  const range = seedsOf(options)
  if (property.judge !== undefined) return distributionUpheld(state, scenario, property.judge, range)
  const { corpus, save = false, file } = options
  const location = locateScenario(scenario, { file, test: state.testPath })
  if (save) requireCorpus({ ...judging, name: location.name }, corpus)
  const failing = findFailingSaved(scenario, location, corpus)
  if (failing === null) return seedsUphold(state, judging, range)
  if ('message' in failing) return { isMet: false, text: () => failing.message }
  return {
    isMet: state.isNot,
    text: () => explainedAgain(state, judging, failing, failing.found).text(paletteOf(state), failing.saved),
  }
}

/** All seeds together decide. */
function distributionUpheld(
  { isNot }: MatcherState,
  scenario: Scenario,
  judge: NonNullable<Property['judge']>,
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
  const { answer, sentence } = judge(values, unit)
  return {
    isMet: answer === (isNot ? 'violated' : 'holds'),
    text: () =>
      `Expected '${scenario.holds[0]!.name}' ${isNot ? 'not ' : ''}to hold over ${last - first + 1} seeds, but ${sentence}.`,
  }
}

/** So many failures are shrunk at most, to tell the one of which least is left. */
const mostFailures = 5

function seedsUphold(
  state: MatcherState,
  { scenario, property, isDeclared, isSound, options }: Judging,
  [first, last]: readonly [first: number, last: number],
): Expectation {
  const all = last === first ? '1 seed' : `${last - first + 1} seeds`
  /** Those with the shortest runs, as they shrink best. */
  let failures: Run[] = []
  let [failed, undecided, exercised] = [0, 0, 0]
  const games = new Games(scenario)
  for (let seed = first; seed <= last; seed++) {
    const run = simulate(scenario, { seed })
    games.count(run)
    const finding = findingOf(run)
    if (finding === 'undecided') undecided++
    if (run.properties.some(({ name, exercised: times }) => name === property.name && times > 0)) exercised++
    if (finding !== 'violated') continue
    failed++
    failures = [...failures, run].sort((a, b) => a.events - b.events).slice(0, mostFailures)
  }
  const isOfSeed = failures.length > 0
  const [shortest = isSound && first < last ? games.play(first) : null] = failures
  if (shortest && !state.isNot) {
    const { plan, violations } = shortest
    const violated = violations[0]!.property
    const others = isOfSeed
      ? () => failures.slice(1).flatMap((run) => (run.violations[0]!.property === violated ? run.plan : []))
      : (stop: () => boolean) => otherFailures(scenario, plan, violated, { stop })
    const found = isOfSeed
      ? `${failed} of ${all} ${failed === 1 ? 'fails' : 'fail'}; the shortest run is that of seed ${plan.seed}.`
      : `None of ${all} fails, but an adversary that played after them won ${plan.seed}.`
    const failing = { scenario, plan, property: violated, found, isOfSeed, isDeclared, others }
    let known: ExplainedFailure | null = null
    const failure = () => {
      known ??= explained(state, options, failing)
      return known
    }
    const { corpus = usualCorpus(), save = false } = options
    const saved = save && corpus !== false ? saveFailure(corpus, failure().record) : undefined
    return { isMet: false, text: () => failure().text(paletteOf(state), saved) }
  }
  return {
    isMet: state.isNot ? shortest !== null : undecided === 0 && exercised > 0,
    text: () => {
      if (undecided > 0) return undecidedText(property.name, `${undecided} of ${all}`)
      if (exercised === 0)
        return `'${property.name}' was never put at risk in ${all} of '${scenario.title}': that it held says nothing.`
      return `Expected some of ${all} of '${scenario.title}' to violate '${property.name}', but all uphold it.`
    },
  }
}

function seedsOf({ seeds = 100 }: UpholdOptions): readonly [first: number, last: number] {
  return typeof seeds === 'number' ? [1, seeds] : seeds
}

/** A failing plan, shrunk and told. */
export function explained(
  state: MatcherState,
  { budget, file }: ExplainedOptions,
  failing: Omit<FailingPlan, 'file'>,
): ExplainedFailure {
  const { name } = locateScenario(failing.scenario, { file, test: state.testPath })
  return explainedFailure({ ...failing, file: name }, budget)
}

function explainedAgain(
  state: MatcherState,
  { scenario, isDeclared, options }: Judging,
  { failure, run }: ReplayedPlan,
  found = 'It is a failure that was saved before.',
): ExplainedFailure {
  const { plan } = failure
  const property = run.violations[0]!.property
  return explained(state, options, { scenario, plan, property, found, isOfSeed: false, isDeclared })
}
