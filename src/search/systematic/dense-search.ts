// Systematic runs try many faults on a few generated lists. Dense runs follow them, and try a few
// faults on each of many long lists. Their budget is taken from that of the systematic runs.

import { formatDenseSeed } from '../../simulator/simulation/scenario/dense-runs.ts'
import { type Plan, planOf } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { getDealtPosition } from '../runs/shard.ts'
import { isWithinLimits, measureCost, type SystematicLimits } from './systematic-search.ts'

export class DenseSearch {
  private readonly scenario: Scenario
  private readonly firstNumber: number
  private readonly limits: SystematicLimits
  private runCount = 0
  private cost = 0

  constructor(scenario: Scenario, firstNumber: number, limits: SystematicLimits) {
    this.scenario = scenario
    this.firstNumber = firstNumber
    this.limits = limits
  }

  /** Yields runs until they have cost `budget` events. */
  *run(budget: number, execute: (plan: Plan) => Run): Generator<Run> {
    while (isWithinLimits(this.cost, budget, this.limits)) {
      const run = execute(planOf(this.scenario, this.getSeed(this.runCount)))
      this.runCount++
      this.cost += measureCost(run)
      yield run
    }
  }

  /**
   * Lists the seeds of the remaining runs, if those are of average length.
   * @param initialCost The estimated cost of a run, before the first.
   */
  *listUpcoming(budget: number, initialCost: number): Generator<string> {
    const meanCost = this.runCount === 0 ? initialCost : this.cost / this.runCount
    for (let count = 0; isWithinLimits(this.cost + count * meanCost, budget, this.limits); count++)
      yield this.getSeed(this.runCount + count)
  }

  private getSeed(index: number): string {
    return formatDenseSeed(this.firstNumber + getDealtPosition(index, this.limits.shard))
  }
}
