import { verify } from '../../../search/verify/verify.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { formatMessageSuffix } from '../../../simulator/trace/violation-text.ts'
import type { Answer, Exercise, Grading, Verdict } from './exercise.ts'
import { createFailure, explainFailure } from './failing-run.ts'
import { addHarm } from './harm.ts'
import {
  buildScenarios,
  checkTest,
  checkTestNames,
  describeFailure,
  findTestFailure,
  type Test,
} from './tests.ts'
import { runTrials } from './trials.ts'

interface RepairOptions<A> {
  /**
   * Builds the scenario from the answer's exports. Its `holds` properties must hold and its
   * `reaches` goals must be reached. If it has `verify` bounds, it is also model-checked.
   */
  readonly world: (answer: A) => Scenario
  /**
   * Number of seeds.
   * @defaultValue 200
   */
  readonly seeds?: number
  /** Directed tests, one for each rule that the exercise teaches. They run before `world`. */
  readonly tests?: readonly Test<A>[]
  /**
   * Small scenarios that show what a wrong answer leads to. They do not affect the grade. If a
   * failed answer violates a property in one, the feedback shows that run, and opens with
   * "With your code," and the property's message.
   */
  readonly harms?: readonly Test<A>[]
}

/**
 * Creates `fillIn` or `repair`, which differ only in name. `caller` is that name in error messages.
 */
function createCodingExercise<A>(options: RepairOptions<A>, caller: string): Exercise<A> {
  const {
    world,
    seeds = 200,
    tests = [],
    harms = [],
  } = is.options<RepairOptions<A>>(
    {
      world: is.callback(),
      seeds: is.integer(),
      tests: is.list(checkTest),
      harms: is.list(checkTest),
    },
    ['world'],
  )(options, caller)
  const named = [...tests, ...harms]
  checkTestNames(['world', ...named.map(({ name }) => name)], caller)
  return {
    worlds: (answer) => ({ ...buildScenarios(named, answer), world: world(answer) }),
    grade(answer, grading) {
      const testFailure = findTestFailure(tests, answer, grading)
      if (testFailure !== null) return addHarm(testFailure, harms, answer, grading)
      const scenario = world(answer)
      const trials = runTrials(scenario, { seeds }, grading)
      const failure = describeFailure(['world', scenario], trials, grading)
      if (failure !== null) return addHarm(failure, harms, answer, grading)
      const { runs } = trials
      if (scenario.verify !== null) return modelCheck(scenario, runs, grading)
      return { passed: true, found: runs === 1 ? 'It holds.' : `All ${runs} runs pass.`, run: null }
    },
  }
}

/**
 * An exercise in which the student completes code. It passes if all tests pass, the scenario's
 * properties hold and all its coverage goals are reached.
 */
export function fillIn<A = Answer>(options: RepairOptions<A>): Exercise<A> {
  return createCodingExercise(options, 'fillIn()')
}

/** An exercise in which the student fixes a bug. It is graded like {@link fillIn}. */
export function repair<A = Answer>(options: RepairOptions<A>): Exercise<A> {
  return createCodingExercise(options, 'repair()')
}

/** The model checker's state limit: enough for an exercise's scenario, and explored in seconds. */
const maxStates = 200_000

function modelCheck(scenario: Scenario, runs: number, grading: Grading): Verdict {
  const search = verify(
    { ...scenario, diagnostics: 'off' },
    { bounds: { states: maxStates, ...scenario.verify } },
  )
  const [violation] = search.violations
  if (violation === undefined) {
    const extent = search.verdict === 'verified' ? 'an exhaustive search' : 'a partial search'
    return {
      passed: true,
      found: `All ${runs} runs pass, and so does ${extent} within bounds: ${search.states} states.`,
      run: null,
    }
  }
  const summary = `${runs} runs pass, but model checking finds a counterexample`
  // The simulator cannot reproduce this counterexample, so there is no run to show.
  if (!violation.replays)
    return createFailure(
      `'${violation.property}' does not hold${formatMessageSuffix(violation)}.\n${summary}.`,
    )
  const { run, reason } = explainFailure(
    ['world', scenario],
    violation.plan,
    violation.property,
    grading,
  )
  return { passed: false, found: `${reason}\n${summary}:`, run }
}
