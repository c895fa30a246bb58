import * as is from '../../options/checks.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { formatMessageSuffix } from '../../trace/violation-text.ts'
import { verify } from '../../verify/verify.ts'
import type { Answer, Exercise, Grading, Verdict } from './exercise.ts'
import { explainFailure } from './failing-run.ts'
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
}

/**
 * An exercise in which the student completes or fixes code. It passes if the scenario's properties
 * hold and all its coverage goals are reached. Exported as `repair` and `fillIn`.
 */
export function mend<A = Answer>(options: RepairOptions<A>): Exercise<A> {
  const { world, seeds = 200 } = is.options<RepairOptions<A>>(
    { world: is.callback(), seeds: is.integer() },
    ['world'],
  )(options, 'fillIn()')
  return {
    worlds: (answer) => ({ world: world(answer) }),
    // In a verdict, `found` is the feedback for the student and `run` an example run.
    // `grading` holds the grader's options: a salt for the seeds, and the budget for shrinking.
    grade(answer, grading) {
      const scenario = world(answer)
      // `failing` is the shortest failing run, with its inputs in `plan`. `missed` names the
      // properties never exercised and the goals never reached.
      const { runs, failing, failures, missed } = runTrials(scenario, seeds, grading)
      if (failing !== null) {
        const { run, reason } = explainFailure(
          ['world', scenario],
          failing.plan,
          failing.property,
          grading,
        )
        return {
          passed: false,
          found: `${reason}\n${formatFailureCount(failures, runs)}Minimal counterexample:`,
          run,
        }
      }
      if (missed.length > 0)
        return {
          passed: false,
          found: `No property is violated, but there is too little progress: in ${runs} runs, it never came to '${missed.join("', '")}'.`,
          run: null,
        }
      return scenario.verify === null
        ? {
            passed: true,
            found: runs === 1 ? 'It holds.' : `All ${runs} runs pass.`,
            run: null,
          }
        : modelCheck(scenario, runs, grading)
    },
  }
}

function formatFailureCount(failures: number, runs: number): string {
  if (runs === 1) return ''
  return `It failed in ${failures === 1 ? 'one' : failures} of ${runs} runs. `
}

/** The model checker's state limit: enough for an exercise's scenario, and explored in seconds. */
const maxStates = 200_000

function modelCheck(scenario: Scenario, runs: number, grading: Grading): Verdict {
  const search = verify(scenario, { bounds: { states: maxStates, ...scenario.verify } })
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
    return {
      passed: false,
      found: `'${violation.property}' does not hold${formatMessageSuffix(violation)}.\n${summary}.`,
      run: null,
    }
  const { run, reason } = explainFailure(
    ['world', scenario],
    violation.plan,
    violation.property,
    grading,
  )
  return { passed: false, found: `${reason}\n${summary}:`, run }
}
