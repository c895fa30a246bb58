import { UsageError } from '../../simulator/kernel/errors.ts'
import { didYouMean } from '../../simulator/kernel/nearest.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import { restrictToProperty } from '../shrink/trial-runner.ts'
import { type Drift, findDrift } from './drift.ts'
import type { FailureRecord } from './failure-record.ts'

/**
 * The outcome of replaying a saved failure.
 * - `reproduced`: the run is identical.
 * - `drifted`: the property still fails, but the run differs because the code has changed.
 * - `passes`: the property holds.
 * - `undecided`: no violation, but the run ended early, its checker gave up, or a handler threw.
 */
export type ReplayOutcome = 'reproduced' | 'drifted' | 'passes' | 'undecided'

export interface Replay {
  readonly outcome: ReplayOutcome
  readonly run: Run
  /**
   * Where the run diverges from the saved one. Needs a recorded, untruncated run and a record with
   * prefix hashes.
   */
  readonly drift: Drift | null
}

/**
 * Replays a saved failure.
 * @throws UsageError if its plan no longer fits the scenario, or the scenario no longer has the
 *   property.
 * @example
 * const { outcome } = replay(lock, parseToken(token)) // 'passes' once the bug is fixed
 */
export function replay(
  scenario: Scenario,
  failure: FailureRecord,
  options: SimulationOptions = {},
): Replay {
  const run = simulate(restrictToFailure(scenario, failure), { ...options, plan: failure.plan })
  return classifyReplay(failure, run, options.until !== undefined)
}

/** Compares a replay with its saved failure. No drift is reported for a truncated run. */
export function classifyReplay(failure: FailureRecord, run: Run, isTruncated: boolean): Replay {
  const fails = run.violations.some(({ property }) => property === failure.property)
  const isSame = run.hash === failure.hash
  const drift = isSame || isTruncated || !run.trace ? null : findDrift(failure, run.trace.events)
  if (fails) return { outcome: isSame ? 'reproduced' : 'drifted', run, drift }
  return { outcome: run.verdict === 'passed' ? 'passes' : 'undecided', run, drift }
}

/**
 * Restricts the scenario to the failure's property and to the end time of its plan.
 * @throws UsageError if the scenario does not have that property.
 */
export function restrictToFailure(
  scenario: Scenario,
  { property, plan, scenario: name }: FailureRecord,
): Scenario {
  // Rebuild the scenario with the parameter values that the plan (the run's inputs) records.
  scenario = selectVariant(scenario, plan)
  const properties = [...scenario.holds, ...scenario.violates]
  const found = properties.find((other) => other.name === property)
  if (found === undefined && property !== noCrash.name) {
    const names = properties.map((other) => other.name)
    throw new UsageError(
      `Expected ${name} to have the property '${property}' that the failure violates, among ${names.join(', ') || 'none'}.${didYouMean(property, names)}`,
    )
  }
  const restricted = restrictToProperty(scenario, property)
  // A liveness property is evaluated only at the scenario's own end time.
  if (found?.type === 'eventually') return restricted
  return { ...restricted, until: Math.min(plan.until ?? scenario.until, scenario.until) }
}
