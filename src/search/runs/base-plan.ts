// The plans of systematic and race runs: a seed without its random faults, and chosen faults at calls.

import type { CallFault } from '../../simulator/faults/fault.ts'
import type { FaultGenerator } from '../../simulator/faults/generator.ts'
import { isServiceFaults } from '../../simulator/faults/service-faults.ts'
import { createPlanWithout, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { drawParameters, selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'

/** A loop of `setImmediate` keeps its speed for at least this many iterations. */
const fastIterationsMin = 2_000

export function createBasePlan(declared: Scenario, seed: string): Plan {
  const scenario = selectSearchedVariant(declared, seed)
  const plan = createPlanWithout(listChaosOnRealCode(scenario), declared, seed)
  const conditions = plan.conditions.filter((index) => !isServiceFaults(scenario.faults[index]))
  return { ...plan, conditions }
}

/** Code may poll throughout a long fault. A long loop without faults is work, not a wait. */
export function throttleLoops(scenario: Scenario, base: Plan, baseline: Run): Plan {
  return hasRealCode(scenario)
    ? { ...base, throttleLoopsAfter: 2 * baseline.events + fastIterationsMin }
    : base
}

export function addCallFaults(base: Plan, faults: readonly CallFault[]): Plan {
  return { ...base, faults: [...faults.map((fault) => ({ at: 0, fault })), ...base.faults] }
}

/** Whether the system under test has an async node, a program or a database. */
export function hasRealCode({ nodes }: Scenario): boolean {
  return Object.values(nodes).some(({ definition }) => definition.isReal && !definition.client)
}

export function isInlineTest({ nodes }: Scenario): boolean {
  return Object.values(nodes).some(({ definition }) => definition.isDriver)
}

/** Whether some node is a program or a database, whose runs cost far more than those of async code. */
export function hasProcesses({ nodes }: Scenario): boolean {
  return Object.values(nodes).some(({ definition }) => definition.isReal && !definition.isInline)
}

export function selectSearchedVariant(declared: Scenario, seed: string): Scenario {
  const parameters = drawParameters(declared, seed)
  return parameters ? selectVariant(declared, { parameters }) : declared
}

/** Other generators keep their faults, since a test may rely on those to occur. */
export function listChaosOnRealCode(scenario: Scenario): FaultGenerator[] {
  const generators = scenario.faults.filter((source) => 'generate' in source)
  return hasRealCode(scenario) ? generators.filter(({ name }) => name === 'chaos') : []
}
