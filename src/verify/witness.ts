import type { Plan } from '../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../simulator/simulation/simulate.ts'
import type { Fingerprint } from './order/fingerprints.ts'
import { reconstructPath } from './path.ts'
import { createReplay } from './path-plan.ts'
import type { CheckedModel } from './states/checked-model.ts'
import type { Step } from './step.ts'

/**
 * A trace to a target in the scenario's `reaches` list (its coverage goals). It is shortest if the
 * search order is `breadth` or `deepening`.
 */
export interface Witness {
  /** The name of the `sometimes` property. */
  readonly situation: string
  readonly steps: readonly Step[]
  /** A plan (the inputs of a run) that reproduces the trace in the simulator. */
  readonly plan: Plan
  /** Whether running the plan also reaches the target. */
  readonly replays: boolean
}

/**
 * Builds a witness from the states that lead to the target named `situation`, or to the step that
 * emits a `ctx.note` with that label.
 */
export function createWitness(
  scenario: Scenario,
  model: CheckedModel,
  situation: string,
  states: readonly Fingerprint[],
  seed: string,
  operations: Plan['operations'],
): Witness {
  const { steps } = reconstructPath(model, states, situation)
  // For a `sometimes` property, `exercised` counts how often it was true.
  const isReached = (plan: Plan) =>
    simulate(scenario, { plan }).properties.some(
      ({ name, exercised }) => name === situation && exercised > 0,
    )
  return { situation, steps, ...createReplay(scenario, seed, operations, steps, isReached) }
}
