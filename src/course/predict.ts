import * as is from '../options/checks.ts'
import type { Scenario } from '../simulation/scenario.ts'
import { isScenario } from '../simulation/scenario.ts'
import { simulate } from '../simulation/simulate.ts'
import type { Run } from '../simulation/simulation.ts'
import { shortJson } from '../trace/short-json.ts'
import type { Answer, Exercise } from './exercise.ts'
import { watchedRun } from './watched-run.ts'

interface PredictParts {
  /** What happens in it with seed 1 is to be predicted. */
  readonly world: Scenario
  /** What the run says to each question, by the name under which an answer exports a guess. */
  readonly truth: (run: Run) => Answer
}

/** Questions about a run, which answers them itself. */
export function predict(parts: PredictParts): Exercise {
  const { world, truth } = is.options<PredictParts>(
    { world: is.satisfying('a scenario', isScenario), truth: is.callback() },
    ['world', 'truth'],
  )(parts, 'predict()')
  return {
    worlds: () => ({ world }),
    grade(answer) {
      const truths = Object.entries(truth(simulate(world, { seed: 1, record: true })))
      const open = truths.filter(([name]) => answer[name] === undefined).map(([name]) => name)
      if (open.length > 0) return { passed: false, found: `Not answered yet: ${open.join(', ')}.`, run: null }
      const wrong = truths
        .filter(([name, value]) => shortJson(answer[name]) !== shortJson(value))
        .map(([name]) => `${name} is not ${shortJson(answer[name])}`)
      return {
        passed: wrong.length === 0,
        found: wrong.length === 0 ? 'So it happens:' : `It happens otherwise: ${wrong.join(', ')}. Watch:`,
        run: watchedRun('world', world),
      }
    },
  }
}
