import { parseGuidedRunNumber } from '../../search/runs/run-name.ts'
import { withEventCounters } from '../../simulator/kernel/activity.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { didYouMean } from '../../simulator/kernel/nearest.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import { restrictToProperty } from '../trials/trial-runner.ts'
import { adaptFailure } from './adapt-failure.ts'
import { type Drift, findDrift } from './drift.ts'
import type { FailureRecord } from './failure-record.ts'

/**
 * The outcome of replaying a saved failure.
 * - `reproduced`: the run is identical.
 * - `drifted`: the property still fails, but the run differs because the code or lightcone has
 *   changed.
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
 * Replays a saved failure. If the scenario no longer has its property, any other one counts.
 * @throws UsageError if its plan no longer fits the scenario, or if the property has gone and the
 *   plan violates no other.
 * @example
 * const { outcome } = replay(lock, parseToken(token)) // 'passes' once the bug is fixed
 */
export function replay(
  scenario: Scenario,
  failure: FailureRecord,
  options: SimulationOptions = {},
): Replay {
  return withEventCounters(options.vitals, () =>
    replayUnchanged(scenario, adaptFailure(scenario, failure), options),
  )
}

/** Like {@link replay}, for a failure that is already adapted to the scenario. */
export function replayUnchanged(
  scenario: Scenario,
  failure: FailureRecord,
  options: SimulationOptions = {},
): Replay {
  failure = extendFailure(scenario, failure)
  const run = simulate(restrictToFailure(scenario, failure), { ...options, plan: failure.plan })
  return classifyReplay(failure, run, options.until !== undefined)
}

/** Tokens and older records have no `original`, but shrinking pins the network or selects nodes. */
export function isUnshrunkGuided({ plan, original }: FailureRecord): boolean {
  const isShrunk = original ?? plan.network ?? plan.nodes ?? plan.omittedNodes
  return parseGuidedRunNumber(plan.seed) !== null && !isShrunk
}

/**
 * The plan of a guided failure ends at its violation, but changed code may fail later. If the plan
 * passes, this moves its end to the next violation of safety. A shrunk plan is left alone: after
 * its end, it may lack faults and operations that the property presupposes.
 * @param checked The scenario with the properties to check; by default, only the failure's.
 */
export function extendFailure(
  scenario: Scenario,
  failure: FailureRecord,
  checked = restrictToProperty(scenario, failure.property),
): FailureRecord {
  const { plan, property } = failure
  if (plan.until === undefined || !isUnshrunkGuided(failure)) return failure
  const endAt = (until: number) => ({ ...failure, plan: { ...plan, until } })
  const variant = selectVariant(checked, plan)
  const holds = variant.holds.filter(({ type }) => type !== 'eventually')
  // The guided run counted a violation of liveness, so its faults allow a check to the end.
  if (variant.holds.some((it) => it.name === property && !holds.includes(it)))
    return endAt(variant.until)
  // A run that stops just short of the end skips the final checks that assume progress.
  for (const until of [plan.until, variant.until - 1]) {
    const run = simulate({ ...variant, holds }, { plan: endAt(until).plan })
    if (run.violations.length > 0) return endAt(Math.max(plan.until, run.endedAt))
    // A livelock leaves the replay undecided.
    if (run.events >= variant.events) return endAt(until)
  }
  return failure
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
  const restricted = restrictToKnownProperty(scenario, property, name)
  // A liveness property is evaluated only at the scenario's own end time.
  if (restricted.holds[0]?.type === 'eventually') return restricted
  return { ...restricted, until: Math.min(plan.until ?? scenario.until, scenario.until) }
}

/** A plan that is given by itself, and the only property to check; `null` for all. */
export interface PlannedRun {
  readonly plan: Plan
  readonly property: string | null
}

/**
 * Restricts the scenario to the property of a planned run, if there is one.
 * @throws UsageError if the scenario does not have that property.
 */
export function restrictToPlanned(scenario: Scenario, planned: PlannedRun | undefined): Scenario {
  if (planned === undefined || planned.property === null) return scenario
  const variant = selectVariant(scenario, planned.plan)
  return restrictToKnownProperty(variant, planned.property, 'the scenario')
}

function restrictToKnownProperty(scenario: Scenario, property: string, name: string): Scenario {
  const properties = [...scenario.holds, ...scenario.violates]
  const found = properties.find((other) => other.name === property)
  if (found === undefined && property !== noCrash.name) {
    const names = properties.map((other) => other.name)
    throw new UsageError(
      `Expected ${name} to have the property '${property}' that the failure violates, among ${names.join(', ') || 'none'}.${didYouMean(property, names)}`,
    )
  }
  return restrictToProperty(scenario, property)
}
