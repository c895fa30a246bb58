import * as is from '../../../simulator/options/checks.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import type { Answer, Exercise } from './exercise.ts'
import { createFailure, explainFailure } from './failing-run.ts'
import { runTrials } from './trials.ts'

interface FindTheBugOptions {
  /** Builds the bug-free scenario, checked with the given property. */
  readonly correct: (property: Property) => Scenario
  /**
   * Buggy variants of the scenario, keyed by description: 'a server forgets its vote in a crash'.
   */
  readonly bugs: Readonly<Record<string, (property: Property) => Scenario>>
  /**
   * Seeds per scenario.
   * @defaultValue 200
   */
  readonly seeds?: number
}

/**
 * An exercise whose answer default-exports a property. It passes if the property holds in the
 * correct scenario and is violated in every buggy one.
 */
export function findTheBug(options: FindTheBugOptions): Exercise {
  const {
    correct,
    bugs,
    seeds = 200,
  } = is.options<FindTheBugOptions>(
    { correct: is.callback(), bugs: is.record(is.callback()), seeds: is.integer() },
    ['correct', 'bugs'],
  )(options, 'findTheBug()')
  const buildBuggyScenarios = (property: Property) =>
    Object.entries(bugs).map(([name, world]) => [name, world(property)] as const)
  return {
    // The scenarios that the answer runs in, by name.
    worlds: ({ default: exported }) =>
      isProperty(exported)
        ? { correct: correct(exported), ...Object.fromEntries(buildBuggyScenarios(exported)) }
        : {},
    grade({ default: exported }, grading) {
      if (!isProperty(exported))
        return createFailure(
          "Not answered yet. Write 'export default always(…)', or another property.",
        )
      const correctScenario = correct(exported)
      const { failing } = runTrials(correctScenario, { seeds }, grading)
      if (failing !== null) {
        const { run, reason } = explainFailure(
          ['correct', correctScenario],
          failing.plan,
          failing.property,
          grading,
        )
        return {
          passed: false,
          found: `False positive: ${reason}\nThis is a run of the correct protocol:`,
          run,
        }
      }
      const detections = []
      for (const [name, world] of buildBuggyScenarios(exported)) {
        const { failing } = runTrials(world, { seeds }, grading)
        if (failing === null)
          return createFailure(
            `It misses the bug where ${name}: it held in all ${seeds} runs with that bug.`,
          )
        detections.push({ name, world, ...failing })
      }
      const { name, world, plan, property } = detections[0]!
      const { run, reason } = explainFailure([name, world], plan, property, grading)
      return {
        passed: true,
        found: `It finds the bug and accepts the correct protocol. This is where ${name}:\n${reason}`,
        run,
      }
    },
  }
}

function isProperty(value: Answer[string]): value is Property {
  return typeof (value as Partial<Property> | null | undefined)?.monitor === 'function'
}
