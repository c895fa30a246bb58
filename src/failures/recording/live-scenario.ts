import { listRunDiagnostics } from '../../search/campaign/batch-diagnostics.ts'
import { decideRun, type Verdict } from '../../search/campaign/verdict.ts'
import type { Fault } from '../../simulator/faults/fault.ts'
import { type Plan, planOf, type Seed } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { removeEarlyEnd } from '../plans/what-if.ts'
import { restrictToProperty } from '../trials/trial-runner.ts'
import { type Recording, recordRun } from './recording.ts'
import { Rewinder } from './rewinder.ts'

/** A source of faults that decides during the run: a `when` with its fault, or a trigger. */
export type Condition = { readonly index: number } & (
  | { readonly fault: Fault }
  | { readonly trigger: string }
)

/** A scenario with its code, so that the viewer can run other plans (faults and operations). */
export interface LiveScenario {
  readonly scenario: Scenario
  /** The only property that is checked; `null` for all. */
  readonly property: string | null
  /** Runs a plan and records it in full. */
  record(plan: Plan): Recording
  /** The hash of a plan's run. */
  hash(plan: Plan): string
  /** Creates a rewinder, which gives node states at any step of the plan's run. */
  rewinder(plan: Plan): Rewinder
  /** Whether a plan violates a property. */
  fails(plan: Plan, property: string): boolean
  /** The plan that the scenario draws from a seed. */
  plan(seed: Seed): Plan
  /** The verdict that `replay` gives, which also depends on the run's diagnostics. */
  decide(plan: Plan): Verdict
  /** The same plan, up to the scenario's end. */
  extend(plan: Plan): Plan
  /** The conditional faults that a plan enables. */
  conditions(plan: Plan): Condition[]
  /** The same scenario with only this property checked, or with all of them for `null`. */
  restrictTo(property: string | null): LiveScenario
}

/** @param property The only property to check, as for a saved failure; `null` to check all. */
export function liveScenario(scenario: Scenario, property: string | null): LiveScenario {
  const checked = property === null ? scenario : restrictToProperty(scenario, property)
  return {
    scenario: checked,
    property,
    record: (plan) => recordRun(checked, plan),
    hash: (plan) => simulate(checked, { plan }).hash,
    fails: (plan, property) =>
      simulate(restrictToProperty(scenario, property), { plan, messages: 'trusted' }).violations
        .length > 0,
    rewinder: (plan) => new Rewinder(checked, plan),
    plan: (seed) => planOf(checked, seed),
    decide(plan) {
      const run = simulate(checked, { plan })
      return decideRun(scenario, run.verdict, listRunDiagnostics(scenario, run)).verdict
    },
    extend: (plan) => removeEarlyEnd(checked, plan),
    conditions: (plan) =>
      selectVariant(checked, plan).faults.flatMap((source, index): Condition | [] => {
        if (!plan.conditions.includes(index)) return []
        if ('trigger' in source) return { index, trigger: source.name }
        return 'when' in source ? { index, fault: source.fault } : []
      }),
    restrictTo: (only) => liveScenario(scenario, only),
  }
}
