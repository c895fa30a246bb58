// Decides when the systematic runs of one workload end. It never skips a trial, so the runs of a
// small budget are the first runs of a large one.

import { sum } from '../../simulator/data/collections.ts'
import type { Tier } from './trial-queue.ts'

/** Once the earlier tiers have no trials left, a tier may add this part to the cost of a pass. */
const supplementRatio = 0.15
/** A small test still gets this many, in runs without faults. */
const supplementRunsMin = 20

/** All costs are in events. */
export class TrialBudget {
  private readonly limit: number
  private readonly baselineCost: number
  private readonly seedCount: number
  private costs: Readonly<Record<Tier, number>> = { main: 0, perSite: 0, supplements: 0, tears: 0 }
  private trialCount = 0

  /** @param limit Only the trials of the tier `main` count towards it. */
  constructor(limit: number, baselineCost: number, seedCount: number) {
    this.limit = limit
    this.baselineCost = baselineCost
    this.seedCount = seedCount
  }

  charge(cost: number, tier: Tier): void {
    this.costs = { ...this.costs, [tier]: this.costs[tier] + cost }
    this.trialCount++
  }

  /** Of the runs so far, including the one without faults. */
  get meanCost(): number {
    return (this.baselineCost + sum(Object.values(this.costs))) / (1 + this.trialCount)
  }

  copy(): TrialBudget {
    return Object.assign(new TrialBudget(this.limit, this.baselineCost, this.seedCount), this)
  }

  /** @param tier The first that has trials left. */
  allowsTrial(tier: Tier): boolean {
    const { limit, baselineCost, seedCount, costs } = this
    if (tier === 'main') return costs.main < limit
    // A distinct call has at most five of them.
    if (tier === 'perSite') return true
    const passCost = costs.main + seedCount * baselineCost
    return costs[tier] < Math.max(supplementRatio * passCost, supplementRunsMin * baselineCost)
  }
}
