import { sumBy } from '../../simulator/data/collections.ts'
import { describeTimedFault } from '../../simulator/faults/describe.ts'
import { listPlanNodes, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/** The size of a plan: the faults, operations and other inputs of one run. */
export interface PlanSize {
  /** Timed faults plus enabled conditional faults. */
  readonly faults: number
  readonly operations: number
  readonly nodes: number
  /**
   * Messages with a fixed outcome and arrival time; if the network is still random, all messages
   * sent.
   */
  readonly pins: number
}

/** @param messages Number of messages sent in the plan's run. */
export function measurePlan(scenario: Scenario, plan: Plan, messages: number): PlanSize {
  return {
    faults: plan.faults.length + plan.conditions.length,
    operations: sumBy(Object.values(plan.operations), ({ length }) => length),
    nodes: listPlanNodes(scenario, plan).length,
    pins: plan.network?.pins.length ?? messages,
  }
}

/** More entries of one kind than this are worth grouping, and too many to round one by one. */
export const fewEntriesMax = 8

const namedFaultsMax = 4

/** For a progress line: lists a plan's faults if it has few, and otherwise returns nothing. */
export function formatFewFaults({ faults, conditions }: Plan): string {
  if (faults.length + conditions.length > namedFaultsMax) return ''
  const texts = [
    ...faults.map(describeTimedFault),
    ...conditions.map((index) => `the conditional faults[${index}]`),
  ]
  return texts.join('; ')
}
