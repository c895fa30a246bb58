import * as fc from 'fast-check'
import type { Property } from '../../checkers/property.ts'
import { saveFailure } from '../../corpus/corpus.ts'
import { usualCorpus } from '../../corpus/project.ts'
import { version } from '../../corpus/version.ts'
import { Games } from '../../explore/adversary/games-to-play.ts'
import { scriptOf } from '../../explore/explain/script.ts'
import { type FailureRecord, failureFormat } from '../../explore/replay/failure-record.ts'
import { tokenOf } from '../../explore/replay/token.ts'
import { otherFailures } from '../../explore/shrink/other-failures.ts'
import { judgedByOne } from '../../explore/shrink/trials.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type Micros, seconds } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { formatValue } from '../../options/messages.ts'
import { noCrash } from '../../simulation/judge.ts'
import type { Plan } from '../../simulation/plan.ts'
import { isScenario, type Scenario } from '../../simulation/scenario.ts'
import { simulate } from '../../simulation/simulate.ts'
import type { Run } from '../../simulation/simulation.ts'
import { callerFile } from '../caller-file.ts'
import { explainedFailure, replayParagraph, unnamed } from '../explained-failure.ts'
import { corpusChecks, explanationChecks } from '../failure-options.ts'
import { declares, judgedBy, propertyOf } from '../judged-property.ts'
import { plain } from '../palette.ts'
import { findFailingSaved, type ReplayedPlan, requireCorpus } from '../saved-plans.ts'
import { locateScenario, type ScenarioLocation } from '../scenario-file.ts'
import { arbitrary } from './arbitrary-check.ts'
import { plans } from './plans.ts'

/** Which plans to run, what to assert about them, and what happens to a failure. */
export interface CheckOptions {
  /**
   * The number of plans to run.
   * @defaultValue `numRuns` of `fc.configureGlobal`, or 100
   */
  readonly runs?: number
  /** @defaultValue `plans(scenario)` */
  readonly plan?: fc.Arbitrary<Plan>
  /**
   * The only property to check, or a synchronous function of each run. The function fails by
   * throwing or by returning `false`, and may call `fc.pre`. By default, a run must not violate
   * any property except those that the scenario declares under `violates`.
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: a bare `void` would admit async functions
  readonly assert?: Property | ((run: Run) => boolean | void)
  /**
   * The seed of fast-check.
   * @defaultValue `seed` of `fc.configureGlobal`, or a new one each time
   */
  readonly seed?: number
  /** The plan to start with, as printed with a failure. */
  readonly path?: string
  /**
   * How long to shrink a failure, in µs of real time.
   * @defaultValue 5 s
   */
  readonly budget?: Micros
  /** The file that exports the scenario by default. Found automatically under vitest. */
  readonly file?: string
  /**
   * The folder of saved failures, which are replayed before any plan; `false` for none.
   * @defaultValue `corpus` in the project
   */
  readonly corpus?: string | false
  /**
   * Whether to save a new failure in the corpus, shrunk.
   * @defaultValue false
   */
  readonly save?: boolean
}

/** fast-check allows `Infinity`, together with `interruptAfterTimeLimit`. */
const checkRuns = is.satisfying<number>(
  'a whole number, 1 or more',
  (runs) => runs === Number.POSITIVE_INFINITY || (Number.isInteger(runs) && runs > 0),
)

const checkOptions = is.options<CheckOptions>(
  {
    ...explanationChecks,
    ...corpusChecks,
    runs: checkRuns,
    plan: arbitrary,
    // Anything but a function is validated as a property.
    assert: is.anything,
    seed: is.satisfying<number>('a number', Number.isFinite),
    path: is.string(),
  },
  [],
  { numRuns: 'runs', seeds: 'runs', plans: 'plan', property: 'assert' },
)

/**
 * Runs a scenario under many plans, after replaying its saved failures.
 * @throws Error with the minimal counterexample, what happens in it, and how to replay it.
 * @throws UsageError for an `assert` that is asynchronous or returns something other than a boolean.
 */
export function check(scenario: Scenario, options: CheckOptions = {}): void {
  is.satisfying('a scenario', isScenario)(scenario, 'the first argument of check()')
  const { assert, path, corpus, save = false, file } = checkOptions(options, 'check()')
  const runs =
    options.runs ?? checkRuns(fc.readConfigureGlobal().numRuns ?? 100, 'fc.configureGlobal({ numRuns })')
  const property = assert === undefined || typeof assert === 'function' ? null : propertyOf(scenario, assert)
  is.ensure(
    property?.judge === undefined,
    `check() cannot decide the distribution '${property?.name}' run by run; write expect(scenario).toUphold('${property?.name}').`,
  )
  const judged = property === null ? scenario : judgedBy(scenario, property)
  const location = locateScenario(scenario, { file, test: callerFile() })
  const checking: Checking = {
    scenario: judged,
    holds: typeof assert === 'function' ? toPredicate(assert) : (run) => isAsDeclared(judged, run),
    options: { ...options, runs },
    isDeclared: property === null || declares(scenario, property),
    games: new Games(judged),
    name: location.name,
  }
  if (save) requireCorpus(checking, corpus)
  replayCorpus(checking, location)
  // Our shrinker knows the structure of plans, so fast-check stops at the first failure.
  const found = runPlans(checking, { ...(path !== undefined && { path }), endOnFailure: true })
  if (!found.failed) {
    const isGuided =
      typeof assert !== 'function' && options.plan === undefined && scenario.violates.length === 0
    const won = isGuided && !found.interrupted ? checking.games.play(found.seed) : null
    if (won === null) return
    const which = `All ${found.numRuns} plans pass, but an adversary that played after them won ${won.plan.seed}.`
    throw violation(checking, won.plan, which) ?? new Error(which)
  }
  if (found.counterexample === null) throw new Error(fc.defaultReportMessage(found))
  if (found.errorInstance instanceof InvalidAssertion) throw found.errorInstance
  const [plan] = found.counterexample
  throw (
    violation(checking, plan, whichOf(found, checking.options), found.errorInstance) ??
    otherFailure(checking, found)
  )
}

/** An `assert` function whose result is no verdict. */
class InvalidAssertion extends UsageError {}

/** Refuses the results that would otherwise count as a pass although nothing was decided. */
function toPredicate(assert: (run: Run) => unknown): (run: Run) => boolean {
  return (run) => {
    const result = assert(run)
    if (result === undefined || typeof result === 'boolean') return result !== false
    if (typeof (result as Partial<PromiseLike<unknown>> | null)?.then === 'function') {
      // The error below is the one to report, not an unhandled rejection.
      Promise.resolve(result).catch(() => undefined)
      throw new InvalidAssertion(
        'Expected check({ assert }) to be synchronous, got a promise. Remove async, or use fc.assert(fc.asyncProperty(plans(scenario), …)).',
      )
    }
    // `(run) => expect(…).toBe(…)` returns a Chai assertion, which would have thrown had it failed.
    if (typeof result === 'object' && result !== null && '__flags' in result) return true
    throw new InvalidAssertion(
      `Expected check({ assert }) to return true, false or nothing, got ${formatValue(result)}.`,
    )
  }
}

/** @throws Error if a saved failure still fails, or cannot be replayed. */
function replayCorpus(checking: Checking, location: ScenarioLocation): void {
  const { scenario, name: file, isDeclared, options } = checking
  // The user's own assertion decides whether a violation fails this test.
  const counts = ({ failure }: ReplayedPlan) =>
    typeof options.assert !== 'function' || fails(checking, failure.plan)
  const failing = findFailingSaved(scenario, location, options.corpus, counts)
  if (failing === null) return
  if ('message' in failing) throw new Error(failing.message)
  const { failure, run, found, saved } = failing
  const { property } = run.violations[0]!
  const plan = { scenario, plan: failure.plan, property, found, isOfSeed: false, isDeclared, file }
  throw new Error(explainedFailure(plan, options.budget).text(plain, saved))
}

interface Checking {
  readonly scenario: Scenario
  readonly holds: (run: Run) => boolean
  readonly options: CheckOptions & { readonly runs: number }
  readonly isDeclared: boolean
  readonly games: Games
  /** The name by which the command line finds the scenario. */
  readonly name: string | null
}

type Tried = fc.RunDetails<[Plan]>

function runPlans({ scenario, holds, games, options }: Checking, parameters: fc.Parameters<[Plan]>): Tried {
  const { runs, plan = plans(scenario), seed } = options
  const property = fc.property(plan, (one) => {
    const run = simulate(scenario, { plan: one })
    // Tests try fewer plans than campaigns try seeds, so each earns twice as many guided runs.
    games.count(run, 2)
    if (!holds(run)) throw new AnsweredFalse('it answers false.')
  })
  return fc.check(property, { numRuns: runs, ...(seed !== undefined && { seed }), ...parameters })
}

class AnsweredFalse extends Error {}

/** What an assertion said when it threw; `null` when it said nothing of its own, or what an explanation says as well. */
function saidBy(error: unknown): string | null {
  if (error instanceof AnsweredFalse) return null
  if (!(error instanceof Error)) return String(error)
  // A matcher of lightcone makes its text when it is read.
  const isExplanation = Object.getOwnPropertyDescriptor(error, 'message')?.get !== undefined
  return isExplanation ? null : error.message
}

/** Whether a run came to its end, and violates no more than its scenario declares. */
function isAsDeclared(scenario: Scenario, run: Run): boolean {
  return run.violations.length === 0 ? run.verdict === 'passed' : undeclared(scenario, run) === undefined
}

function undeclared({ violates }: Scenario, { violations }: Run): string | undefined {
  return violations.find(({ property }) => !violates.some(({ name }) => name === property))?.property
}

/** The failure explained by the property that is violated; `null` when it is about something else. */
function violation(checking: Checking, plan: Plan, found: string, thrown?: unknown): Error | null {
  const { scenario, options } = checking
  const run = simulate(scenario, { plan })
  const property = undeclared(scenario, run) ?? run.violations[0]?.property
  if (property === undefined) return null
  const failing = {
    scenario,
    plan,
    property,
    found,
    isOfSeed: false,
    isDeclared: checking.isDeclared,
    file: checking.name,
    // Who draws plans of his own, or asks something of his own, means no others.
    ...(options.plan === undefined &&
      typeof options.assert !== 'function' && {
        others: (stop: () => boolean) => otherFailures(scenario, plan, property, { stop }),
      }),
  }
  const { record, text } = explainedFailure(failing, options.budget)
  if (!fails(checking, record.plan)) return null
  const { corpus = usualCorpus(), save = false } = options
  const saved = save && corpus !== false ? saveFailure(corpus, record) : undefined
  const explanation = text(plain, saved)
  const said = thrown === undefined ? null : saidBy(thrown)
  return new Error(said === null ? explanation : `✗ The assertion fails: ${said}\n\n${explanation}`)
}

function fails({ scenario, holds }: Checking, plan: Plan): boolean {
  try {
    return !holds(simulate(scenario, { plan }))
  } catch (error) {
    if (error instanceof InvalidAssertion) throw error
    // A plan that `fc.pre` rejects is no counterexample.
    return !fc.PreconditionFailure.isFailure(error)
  }
}

/** The failure of an assertion that no property expresses, in the smallest plan that fast-check finds. */
function otherFailure(checking: Checking, found: Tried): Error {
  const { scenario, options } = checking
  const { budget = seconds(5) } = options
  const { seed, counterexamplePath: path } = found
  const shrunk = runPlans(checking, { seed, path: path ?? '', interruptAfterTimeLimit: budget / 1000 })
  const best = shrunk.counterexample === null ? found : shrunk
  const plan = best.counterexample![0]
  const cause = best.errorInstance
  const file = checking.name
  const token = tokenOf(recordOf(scenario, plan, file ?? unnamed))
  const text = [
    `✗ The assertion fails: ${cause instanceof Error ? cause.message : String(cause)}`,
    whichOf(found, options),
    ['The script:', ...scriptOf(scenario, plan).map((line) => `  ${line}`)].join('\n'),
    replayParagraph(file === null ? [token, unnamed] : [token], file),
  ]
  return new Error(text.join('\n\n'), { cause })
}

/** A run that violates nothing, as a record of what is always judged: that no handler throws. */
function recordOf(scenario: Scenario, plan: Plan, name: string): FailureRecord {
  const { hash } = simulate(judgedByOne(scenario, noCrash.name), { plan })
  return { format: failureFormat, engine: version, scenario: name, property: noCrash.name, plan, hash }
}

function whichOf({ numRuns, seed, counterexamplePath }: Tried, { runs, path }: Checking['options']): string {
  const number = path === undefined ? `Plan ${numRuns} of ${runs} fails` : 'The plan fails again'
  return `${number}; to begin with it: check(scenario, { seed: ${seed}, path: '${counterexamplePath}', … }).`
}
