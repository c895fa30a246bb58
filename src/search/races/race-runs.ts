// The budget of a campaign's race runs. A budget that outlasts one search begins the next.
//
// A search builds on its own runs, so shards cannot divide it. The first shard makes at least the
// race runs of one machine. With a time limit, each shard has its own.

import {
  isServiceFaults,
  type ServiceFaultSettings,
} from '../../simulator/faults/service-faults.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { getDealtPosition } from '../runs/shard.ts'
import {
  isWithinLimits,
  measureCost,
  type SystematicLimits,
} from '../systematic/systematic-search.ts'
import { RaceSearch } from './race-search.ts'

/** The budget in runs without faults is the larger of these. */
const runsMin = 150
const runsPerSeed = 1.5
/** Without `races()`, it is at most this part of the cost of the earlier runs and the seeds. */
const serviceShare = 0.3
/** A small test still gets this many events. */
const serviceBudgetMin = 60_000

/** Costs are in events. */
interface CampaignSize {
  readonly seedCount: number
  /** Of the run without faults. */
  readonly baselineCost: number
  /** Of all runs before the race runs. */
  readonly earlierCost: number
  readonly shardCount?: number | undefined
}

/** In events; 0 if the scenario has no race runs. */
export function computeRaceBudget(
  scenario: Scenario,
  { seedCount, baselineCost, earlierCost, shardCount = 1 }: CampaignSize,
): number {
  // An unlimited number of seeds repeats the systematic runs alone.
  if (!hasRaceRuns(scenario) || seedCount === Infinity) return 0
  const budget = Math.max(runsMin, runsPerSeed * seedCount) * baselineCost
  if (listSettings(scenario).some(({ delaysManyCalls }) => delaysManyCalls)) return budget
  // A shard knows only its own earlier runs, which may cost less than those of one machine.
  if (shardCount > 1) return budget
  const passCost = earlierCost + seedCount * baselineCost
  return Math.min(budget, Math.max(serviceBudgetMin, serviceShare * passCost))
}

/** Without delays, no order can be changed, and the systematic runs have tried pairs of losses. */
export function hasRaceRuns(scenario: Scenario): boolean {
  return listSettings(scenario).some(({ kinds }) => kinds.includes('delay'))
}

function listSettings({ faults }: Scenario): ServiceFaultSettings[] {
  return faults.filter(isServiceFaults).map(({ service }) => service)
}

export class RaceRuns {
  private readonly scenario: Scenario
  private readonly firstNumber: number
  private readonly limits: SystematicLimits
  private search: RaceSearch | undefined
  private searchCount = 0
  private runCount = 0
  private cost = 0

  constructor(scenario: Scenario, firstNumber: number, limits: SystematicLimits) {
    this.scenario = scenario
    this.firstNumber = firstNumber
    this.limits = limits
  }

  get hasUntriedChanges(): boolean {
    return this.searchCount > 1 || this.search?.hasUntriedChanges !== false
  }

  /** Yields runs until they have cost `budget` events, or no change is left. */
  *run(budget: number, execute: (plan: Plan) => Run): Generator<Run> {
    while (this.allowsRun(this.cost, budget)) {
      const run = this.getSearch().runNext(execute)
      this.runCount++
      this.cost += measureCost(run)
      yield run
    }
  }

  /**
   * Lists the remaining runs, if those are of average length; `null` for one that is not yet planned.
   * @param initialCost The estimated cost of a run, before the first.
   */
  *listUpcoming(budget: number, initialCost: number): Generator<Plan | null> {
    const meanCost = this.runCount === 0 ? initialCost : this.cost / this.runCount
    for (let count = 0; this.allowsRun(this.cost + count * meanCost, budget); count++) {
      const plan = this.getSearch().upcomingPlans[count] ?? null
      if (plan === null && this.limits.ignoresBudget) return
      yield plan
    }
  }

  private allowsRun(cost: number, budget: number): boolean {
    const { shard, ignoresBudget } = this.limits
    if (!ignoresBudget && shard !== undefined && shard.index > 1) return false
    return !this.search?.isFinished && isWithinLimits(cost, budget, this.limits)
  }

  private getSearch(): RaceSearch {
    if (this.search?.upcomingPlans.length) return this.search
    const shard = this.limits.ignoresBudget ? this.limits.shard : undefined
    const number = this.firstNumber + getDealtPosition(this.searchCount++, shard)
    this.search = new RaceSearch(this.scenario, number)
    return this.search
  }
}
