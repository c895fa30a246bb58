import { equal } from '../../../simulator/data/equal.ts'
import * as is from '../../../simulator/options/checks.ts'
import { isScenario, type Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { findDecidingTimes } from './deciding-times.ts'
import { createDemoRun } from './demo-run.ts'
import type { Answer, Exercise } from './exercise.ts'
import { createFailure } from './failing-run.ts'

interface PredictOptions {
  /** The scenario whose run with seed 1 the student predicts. */
  readonly world: Scenario
  /**
   * Computes the correct answers from the run, keyed by the export name of each guess. It is also
   * called with prefixes of a large run, to show the steps at which an answer changes. It may throw
   * for those.
   */
  readonly truth: (run: Run) => Answer
}

/** An exercise in which the student predicts the outcome of a run. */
export function predict(options: PredictOptions): Exercise {
  const { world, truth } = is.options<PredictOptions>(
    { world: is.satisfying('a scenario', isScenario), truth: is.callback() },
    ['world', 'truth'],
  )(options, 'predict()')
  return {
    worlds: () => ({ world }),
    grade(answer) {
      const run = simulate(world, { seed: 1, record: true })
      const expected = Object.entries(truth(run))
      const unanswered = expected
        .filter(([name]) => answer[name] === undefined)
        .map(([name]) => name)
      if (unanswered.length > 0) return createFailure(`Not answered yet: ${unanswered.join(', ')}.`)
      const wrong = expected
        .filter(([name, value]) => !equal(answer[name], value))
        .map(([name]) => `${name} is not ${shortJson(answer[name])}`)
      return {
        passed: wrong.length === 0,
        found:
          wrong.length === 0
            ? 'That is what happens:'
            : `Not quite: ${wrong.join(', ')}. Here is the run:`,
        run: createDemoRun(world, run.plan, () => findDecidingTimes(world, run, truth)),
      }
    },
  }
}
