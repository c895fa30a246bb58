import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { applyParameters } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'

/** Whether a run reached its limit on events, or a checker its budget. */
export function hasReachedLimit(scenario: Scenario, { events, plan, properties }: Run): boolean {
  return (
    events >= applyParameters(scenario, plan.parameters).events ||
    properties.some(({ isOverBudget }) => isOverBudget)
  )
}
