import { equal } from '../data/equal.ts'
import { noCrash } from '../simulation/judge.ts'
import type { Plan } from '../simulation/plan.ts'
import type { Scenario } from '../simulation/scenario.ts'
import { simulate } from '../simulation/simulate.ts'
import { Simulation } from '../simulation/simulation.ts'
import type { Fingerprint } from './order/fingerprints.ts'
import { type Path, pathTo } from './path.ts'
import { planOfPath, replayOf } from './plan-of-path.ts'
import { deadlock, type JudgedSystem } from './states/judged-system.ts'
import type { Breach } from './states/local-state.ts'
import type { Step } from './step.ts'

/**
 * A violation that a search found, and a way to it: a shortest one in the orders `breadth` and `deepening`. Of what never
 * comes to hold it is, in any order, a way and a cycle that together have the fewest steps of all that were
 * looked at; only if telling so takes more than a million looks, the fewest that were found until then.
 */
export interface Counterexample {
  readonly property: string
  readonly message: string
  /** How many steps it takes. */
  readonly depth: number
  readonly steps: readonly Step[]
  /** A plan whose run goes the same way; it shrinks, replays and explains as any. */
  readonly plan: Plan
  /**
   * Of a run without end in which something never comes to hold: the index of the step from which on it repeats its
   * steps for ever; `null` where nothing more has to happen. Its plan takes three turns.
   */
  readonly cycle?: number | null
  /**
   * Whether the plan's run violates the property too. It does not for `deadlock`, which runs do not
   * check; for a liveness property that the scenario's healing fulfils; and with a clock, if a handler
   * tells whole ticks from times that are some microseconds off. Any other failure to replay is refused.
   */
  readonly replays: boolean
  /** Where a handler threw. */
  readonly stack?: string
}

/** The way to a violation through states, as a plan. */
export function counterexample(
  scenario: Scenario,
  judged: JudgedSystem,
  found: Breach,
  states: readonly Fingerprint[],
  seed: string,
  operations: Plan['operations'],
): Counterexample {
  const { property } = found
  const path = pathTo(judged, states, property)
  const { steps } = path
  // The search may have seen it under other names than the nodes have on this way.
  const { message, stack } = judged.symmetry === null ? found : (breachAt(path, judged, property) ?? found)
  const depth = states.length - 1
  const isViolated = (plan: Plan) => violates(scenario, plan, property)
  const replay = replayOf(scenario, seed, operations, steps, isViolated)
  return { property, message, depth, steps, ...replay, ...(stack !== undefined && { stack }) }
}

/** What a property says at the end of a path, if it has words for it. */
function breachAt(
  { vector, breaches }: Path,
  { always }: JudgedSystem,
  property: string,
): Breach | undefined {
  const message = always.find(({ name }) => name === property)?.violation(vector, -1)
  return message ? { property, message } : breaches.find((one) => one.property === property && one.message)
}

/** Whether the run of a plan violates a property, whatever else it violates on the way. */
export function violates(scenario: Scenario, plan: Plan, property: string): boolean {
  const { violations } = simulate(expectingAll(scenario), { plan })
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
  const simulation = new Simulation(expectingAll(scenario), {
    plan: planOfPath(scenario, plan.seed, plan.operations, steps),
  })
  simulation.run()
  return simulation.hosts.every(({ id, state }) =>
    equal(state, steps.findLast(({ node }) => node === id)!.after),
  )
}

/** The scenario with its violations expected, so that none ends a run. */
function expectingAll(scenario: Scenario): Scenario {
  const properties = [...scenario.holds, ...scenario.violates].filter(({ name }) => name !== noCrash.name)
  return { ...scenario, holds: [], violates: [...properties, noCrash] }
}
