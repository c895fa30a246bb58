import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { runOverheads } from '../runs/run-costs.ts'
import type { Tally } from './batch.ts'
import { defaultSeeds, estimateGuidedCost, estimateSeedCost } from './guided-run-budget.ts'

/** What rough runs may cost, as a fraction of the seeds and guided runs before them. */
const roughShares = {
  /** For `lightcone run`. */
  full: 0.8,
  /** For test runners, and for a quick check with fewer seeds than the usual default. */
  quick: 0.22,
} as const

type RoughEffort = keyof typeof roughShares

/** Runs come in growing batches, and end after the batch with the first failure. */
const batchSizeMin = 4
const batchSizeMax = 256

/** Until some have run, a rough run is taken to cost as much as this many seeds. */
const seedsPerRoughRun = 2

/**
 * Returns the size of the next batch of rough runs; 0 once the budget is spent.
 * @param share The fraction of the budget that no other search has taken.
 */
export function countAffordableRoughRuns(
  scenario: Scenario,
  tally: Tally,
  effort: RoughEffort,
  share = 1,
): number {
  const { seeds, events, roughRuns = 0, eventsOfRoughRuns = 0 } = tally
  if (seeds === 0) return 0
  const quota = scenario.variable?.rough?.quota
  if (quota) return Math.max(0, Math.floor((seeds * quota.runs) / quota.seeds) - roughRuns)
  const budget =
    share * getRoughShare(seeds, effort) * (estimateSeedCost(tally) + estimateGuidedCost(tally))
  const costPerRun =
    roughRuns === 0
      ? seedsPerRoughRun * (runOverheads.seed + events / seeds)
      : runOverheads.seed + eventsOfRoughRuns / roughRuns
  const total = Math.min(
    scenario.variable?.rough?.runsMax ?? Infinity,
    Math.floor(budget / costPerRun),
  )
  return countNextBatch(roughRuns, total)
}

export function getRoughShare(seedCount: number, effort: RoughEffort): number {
  return roughShares[seedCount < defaultSeeds ? 'quick' : effort]
}

/** Returns the size of the batch that follows `done` of `total` runs. */
export function countNextBatch(done: number, total: number): number {
  return Math.max(0, Math.min(getBatchSize(done), total - done))
}

export function getBatchSize(done: number): number {
  return Math.min(batchSizeMax, Math.max(batchSizeMin, Math.floor(done / 2)))
}
