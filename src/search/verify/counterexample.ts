import { equal } from '../../simulator/data/equal.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import type { Fingerprint } from './order/fingerprints.ts'
import { type Path, reconstructPath } from './path.ts'
import { createPlanForPath, createReplay, type PathSetup } from './path-plan.ts'
import { type CheckedModel, deadlock } from './states/checked-model.ts'
import type { StepViolation } from './states/nodes/local-state.ts'
import type { Step } from './step.ts'

/**
 * A violation found by the model checker, with a trace that leads to it. The trace is shortest if
 * the search order is `breadth` or `deepening`. For a liveness property it is, with any search
 * order, the shortest lasso (stem plus cycle) among the explored states, or the shortest found
 * within a million edge visits.
 */
export interface Counterexample {
  readonly property: string
  readonly message: string
  /** The number of steps. */
  readonly depth: number
  readonly steps: readonly Step[]
  /**
   * A plan (the inputs of a run) that reproduces the trace in the simulator. It can be shrunk,
   * replayed and explained like any other.
   */
  readonly plan: Plan
  /**
   * For a liveness violation: the index of the first step of the cycle that repeats forever, or
   * `null` if the run can simply stop. The plan runs the cycle three times.
   */
  readonly cycle?: number | null
  /**
   * Whether running the plan also violates the property. It does not for `deadlock`, which
   * simulations do not check; for a liveness property that holds once the scenario ends its faults
   * at `healAt`; or, with a clock, if a handler distinguishes whole ticks from times a few
   * microseconds off. Any other failure to replay is an error.
   */
  readonly replays: boolean
  /** The stack trace, if a handler threw. */
  readonly stack?: string
}

/** Builds a counterexample from the fingerprints of the states that lead to a violation. */
export function createCounterexample(
  setup: PathSetup,
  model: CheckedModel,
  found: StepViolation,
  states: readonly Fingerprint[],
): Counterexample {
  const { property } = found
  const path = reconstructPath(model, states, property)
  const { steps } = path
  // Under symmetry, the search's message may use other node names than this path.
  const { message, stack } =
    model.symmetry === null ? found : (findViolationAtEnd(path, model, property) ?? found)
  const depth = states.length - 1
  const isViolated = (plan: Plan) => planViolates(setup.scenario, plan, property)
  const replay = createReplay(setup, steps, isViolated)
  return { property, message, depth, steps, ...replay, ...(stack !== undefined && { stack }) }
}

/** Returns the property's violation at the end of a path, if it has a message. */
function findViolationAtEnd(
  { vector, violations }: Path,
  { invariants }: CheckedModel,
  property: string,
): StepViolation | undefined {
  // -1 tells `check` that any node may have changed.
  const message = invariants.find(({ name }) => name === property)?.check(vector, -1)
  return message
    ? { property, message }
    : violations.find((candidate) => candidate.property === property && candidate.message)
}

/** Whether running a plan violates a property, regardless of other violations. */
export function planViolates(scenario: Scenario, plan: Plan, property: string): boolean {
  const { violations } = simulate(expectAllViolations(scenario), { plan })
  return violations.some((violation) => violation.property === property)
}

/**
 * Whether the simulator confirms a counterexample: it violates the property or, where a run cannot
 * (see `replays`), its steps lead to the same states.
 */
export function isConfirmed(
  scenario: Scenario,
  { property, steps, cycle, plan, replays }: Counterexample,
): boolean {
  // The simulator cannot put several events at one tick.
  if (replays || scenario.verify?.clock !== undefined) return true
  if (property !== deadlock && cycle === undefined) return false
  const simulation = new Simulation(expectAllViolations(scenario), {
    plan: createPlanForPath({ ...plan, scenario }, steps),
  })
  simulation.run()
  return simulation.hosts.every(({ id, state }) =>
    equal(state, steps.findLast(({ node }) => node === id)!.after),
  )
}

/** Returns the scenario with all properties expected to fail, so that no violation ends a run. */
function expectAllViolations(scenario: Scenario): Scenario {
  const properties = [...scenario.holds, ...scenario.violates].filter(
    ({ name }) => name !== noCrash.name,
  )
  return { ...scenario, holds: [], violates: [...properties, noCrash] }
}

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
  setup: PathSetup,
  model: CheckedModel,
  situation: string,
  states: readonly Fingerprint[],
): Witness {
  const { steps } = reconstructPath(model, states, situation)
  // For a `sometimes` property, `exercised` counts how often it was true.
  const isReached = (plan: Plan) =>
    simulate(setup.scenario, { plan }).properties.some(
      ({ name, exercised }) => name === situation && exercised > 0,
    )
  return { situation, steps, ...createReplay(setup, steps, isReached) }
}
