import { formatRunName } from '../../../search/runs/run-name.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { describeError } from './answer-errors.ts'
import type { Answer, Grading, Verdict } from './exercise.ts'
import { createFailure, explainFailure } from './failing-run.ts'
import { runTrials, type TrialResults } from './trials.ts'

/**
 * A named scenario that an answer must pass: no run may violate a property, and each property and
 * coverage goal must be exercised in some run.
 */
export interface Test<A = Answer> {
  /** States the rule under test. It is shown to the student, and is unique in its exercise. */
  readonly name: string
  /** Builds the scenario from the answer's exports. */
  readonly scenario: (answer: A) => Scenario
  /**
   * Number of seeds.
   * @defaultValue 1
   */
  readonly seeds?: number
  /**
   * Whether guided runs follow the seeds.
   * @defaultValue false
   */
  readonly guided?: boolean
  /**
   * The most events that one run may take.
   * @defaultValue 100,000
   */
  readonly events?: number
  /**
   * A safety property that fails in the step in which an answer goes wrong. It is not graded. If
   * the test fails, the feedback marks that step with the property's message.
   */
  readonly rule?: Property
}

export const checkTest = is.options<Test>(
  {
    name: is.name(),
    scenario: is.callback(),
    seeds: is.integer(),
    guided: is.boolean(),
    events: is.integer(),
    rule: is.satisfying(
      'a property',
      (rule) => is.isObject(rule) && typeof rule.monitor === 'function',
    ),
  },
  ['name', 'scenario'],
)

/** @throws UsageError if two tests have the same name, by which the viewer finds their scenario. */
export function checkTestNames(names: readonly string[], caller: string): void {
  const duplicate = names.find((name, index) => names.indexOf(name) !== index)
  is.ensure(
    duplicate === undefined,
    `Expected the tests of ${caller} to have different names, but '${duplicate}' is used twice.`,
  )
}

/**
 * Returns the scenarios by test name. Omits those that cannot be built, because an unfinished
 * answer lacks the exports that later tests need.
 */
export function buildScenarios<A>(tests: readonly Test<A>[], answer: A): Record<string, Scenario> {
  const scenarios: Record<string, Scenario> = {}
  for (const { name, scenario } of tests)
    try {
      scenarios[name] = scenario(answer)
    } catch {}
  return scenarios
}

/** Runs tests in order and returns the verdict of the first that fails; `null` if all pass. */
export function findTestFailure<A>(
  tests: readonly Test<A>[],
  answer: A,
  grading: Grading,
): Verdict | null {
  for (const test of tests) {
    const failure = runTest(test, answer, grading)
    if (failure !== null) return { ...failure, found: `Test '${test.name}': ${failure.found}` }
  }
  return null
}

function runTest<A>(test: Test<A>, answer: A, grading: Grading): Verdict | null {
  try {
    const scenario = test.scenario(answer)
    const trials = runTrials(scenario, { seeds: 1, guided: false, ...test }, grading)
    return describeFailure([test.name, scenario], trials, grading, test.rule)
  } catch (error) {
    return createFailure(describeError(error))
  }
}

/** Returns the failing verdict for the runs of a named scenario; `null` if they pass. */
export function describeFailure(
  namedScenario: readonly [name: string, scenario: Scenario],
  { runs, failing, failures, missed }: TrialResults,
  grading: Grading,
  rule?: Property,
): Verdict | null {
  if (failing !== null) {
    const { plan, property } = failing
    const { run, reason } = explainFailure(namedScenario, plan, property, grading, { rule })
    // A lab stops at its first failure, and hardly shrinks it.
    const isLab = grading.part !== undefined
    const count = runs === 1 || isLab ? '' : `It failed in ${failures} of ${runs} runs. `
    const origin = grading.salt === null ? formatRunName(plan.seed) : 'the private tests'
    const found = `${reason}\n${count}${isLab ? 'The steps that matter' : 'Minimal counterexample'}, from ${origin}:`
    return { passed: false, found, run }
  }
  if (missed.length === 0) return null
  return createFailure(
    `No property is violated, but there is too little progress: in ${runs === 1 ? 'one run' : `${runs} runs`}, it never came to '${missed.join("', '")}'.`,
  )
}
