// Adapts a saved failure to a scenario that has changed since: its cluster has grown or shrunk, or
// its property has another name.

import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import {
  keepOnlyNodes,
  listPlanNodes,
  type Plan,
  validatePlan,
} from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { attemptTrial, restrictToProperty } from '../trials/trial-runner.ts'
import type { FailureRecord } from './failure-record.ts'
import { digestMessage, getOwnMessage } from './message-summary.ts'

/**
 * Prepares the replay of the plan alone. If the property has gone, the first that the plan violates
 * takes its place.
 */
export function adaptFailure(scenario: Scenario, saved: FailureRecord): FailureRecord {
  const failure = adaptNodes(scenario, saved)
  if (hasProperty(scenario, failure)) return failure
  const [violation] = simulate(scenario, { plan: failure.plan }).violations
  return violation ? { ...failure, property: violation.property } : failure
}

export function hasProperty(scenario: Scenario, { plan, property }: FailureRecord): boolean {
  const { holds, violates } = attemptTrial(() => selectVariant(scenario, plan)) ?? scenario
  return [...holds, ...violates, noCrash].some(({ name }) => name === property)
}

/**
 * Shrinking has removed the nodes that the code did not need then. If it needs one now, all return,
 * because their absence would fail correct code.
 * @throws UsageError if the plan does not fit the scenario.
 */
export function adaptNodes(scenario: Scenario, saved: FailureRecord): FailureRecord {
  const failure = dropIdleClients(scenario, saved)
  const { plan, property } = failure
  const variant = selectVariant(scenario, plan)
  const all = Object.keys(variant.nodes)
  const present = listPlanNodes(variant, plan)
  if (all.every((id) => present.includes(id))) return failure
  validatePlan(scenario, plan)
  const checked = restrictToProperty(variant, property)
  // A property or a condition may read an absent node, and throw.
  const run = attemptTrial(() => simulate(checked, { plan }))
  return run === null || mayLackNodes(checked, failure, run)
    ? { ...failure, plan: keepOnlyNodes(variant, plan, all) }
    : failure
}

/** @param checked The scenario with only the failure's property. */
function mayLackNodes(checked: Scenario, failure: FailureRecord, run: Run): boolean {
  const [violation] = run.violations
  if (violation === undefined || run.hash === failure.hash) return false
  if (violation.unknownNode !== undefined) return violation.unknownNode in checked.nodes
  // A list of the remaining nodes also leaves out those that were added later, perhaps a majority.
  if (failure.plan.nodes === undefined) return false
  return violation.property === noCrash.name
    ? digestMessage(getOwnMessage(violation)) !== failure.messageDigest
    : checked.holds.some(({ type }) => type === 'eventually')
}

/** A client that does nothing in a plan may leave the scenario. */
export function dropIdleClients(scenario: Scenario, failure: FailureRecord): FailureRecord {
  const { plan, original } = failure
  const drop = (each: Plan): Plan => {
    const { nodes } = attemptTrial(() => selectVariant(scenario, each)) ?? scenario
    const all = Object.entries(each.operations)
    const remaining = all.filter(
      ([id, list]) => id in nodes || (list.length > 0 && !each.omittedNodes?.includes(id)),
    )
    return remaining.length === all.length
      ? each
      : { ...each, operations: Object.fromEntries(remaining) }
  }
  return { ...failure, plan: drop(plan), ...(original && { original: drop(original) }) }
}
