// Decides how many guided runs (runs that choose faults by observing the nodes) follow
// the ordinary seeds. The budget is estimated CPU time, computed from counts of runs and events and
// never from a clock, so a campaign gives the same results on any machine.

import { getEventCost } from '../../simulator/simulation/scenario/event-cost.ts'
import { isSuite } from '../../simulator/simulation/scenario/rough-runs.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { drawParameters, selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { hasAimableFaults, hasMovableFaults, listPrograms } from '../fault-model/fault-templates.ts'
import { runOverheads } from '../runs/run-costs.ts'
import { formatGuidedSeed } from '../runs/run-name.ts'
import type { Tally } from './batch.ts'

/** An event of a guided run costs this many ordinary ones, because it is observed. */
const guidedEventCost = 2

/** Guided runs may always cost this fraction of the ordinary runs. */
const budgetFraction = 0.35

/** The extra budget (allowance) with the default number of seeds: a few CPU seconds. */
const defaultAllowance = 700_000
export const defaultSeeds = 100
/** Beyond this many seeds, the allowance grows in proportion to them. */
const proportionalSeedsMin = 1_000

/** The second allowance of a cheap scenario, whose seeds have at most so many events on average. */
const extendedAllowance = 1_400_000
const cheapEventsMax = 5_000

/** An event of a Node.js program costs many ordinary ones, so the allowance buys fewer. */
const programAllowanceDivisor = 5
/** With membership changes alone, there is one strategy to try instead of a dozen. */
const churnAllowanceDivisor = 12

/** Runs come in growing batches, and the search ends after the batch with the first failure. */
const batchSizeMin = 8
const batchSizeMax = 256

/**
 * A `light` search has no allowance. It is for callers that search many variants of the code. An
 * `extended` search has a second allowance if the scenario is cheap.
 */
export type SearchEffort = 'extended' | 'full' | 'light'

/** Whether guided runs can do more than seeds. */
export function hasGuidedRuns(declared: Scenario): boolean {
  return listPrograms(declared).length > 0 || hasAimableFaults(findVariantWithFaults(declared))
}

/**
 * Returns the size of the next batch of guided runs; 0 once the budget is spent.
 * @param share The fraction of the budget that no other search has taken.
 */
export function countAffordableGuidedRuns(
  scenario: Scenario,
  tally: Tally,
  effort: SearchEffort,
  share = 1,
): number {
  if (tally.seeds === 0) return 0
  const budget = share * computeGuidedBudget(scenario, tally, effort)
  return Math.min(getBatchSize(tally), countFurtherRuns(tally, budget))
}

/**
 * The same for a turn before the last of `seedCount` seeds, which has only whole batches. The
 * allowance of all those seeds becomes available as fast as the seeds cost.
 */
export function countEarlyGuidedRuns(
  scenario: Scenario,
  tally: Tally,
  effort: SearchEffort,
  seedCount: number,
  share = 1,
): number {
  const seedCost = estimateSeedCost(tally)
  const allowance = Math.min(seedCost, computeAllowance(scenario, seedCount, effort))
  const size = getBatchSize(tally)
  return countFurtherRuns(tally, share * (allowance + budgetFraction * seedCost)) >= size ? size : 0
}

/** Returns what the guided runs after these seeds may cost, in events of an ordinary run. */
export function computeGuidedBudget(
  scenario: Scenario,
  tally: Tally,
  effort: SearchEffort,
): number {
  const extension =
    effort === 'extended' && isCheap(scenario, tally) ? computeExtension(tally.seeds) : 0
  return (
    computeAllowance(scenario, tally.seeds, effort) +
    extension +
    budgetFraction * estimateSeedCost(tally)
  )
}

/** Suites and swarm tests check many properties at each event, which counts do not show. */
function isCheap(scenario: Scenario, { seeds, events }: Tally): boolean {
  return (
    events <= cheapEventsMax * seeds &&
    !isSuite(scenario) &&
    listPrograms(scenario).length === 0 &&
    getEventCost(scenario) === 1 &&
    hasMovableFaults(findVariantWithFaults(scenario))
  )
}

function computeExtension(seeds: number): number {
  return seeds < defaultSeeds ? 0 : extendedAllowance * Math.max(1, seeds / proportionalSeedsMin)
}

function getBatchSize({ guidedRuns }: Tally): number {
  return Math.min(batchSizeMax, Math.max(batchSizeMin, Math.floor(guidedRuns / 4)))
}

function countFurtherRuns(
  { seeds, events, guidedRuns, eventsOfGuidedRuns }: Tally,
  budget: number,
): number {
  const eventsPerRun = guidedRuns === 0 ? events / seeds : eventsOfGuidedRuns / guidedRuns
  const affordable = Math.floor(budget / (runOverheads.guided + guidedEventCost * eventsPerRun))
  return Math.max(0, affordable - guidedRuns)
}

/** Returns the cost of the seeds so far, in events of an ordinary run. */
export function estimateSeedCost({ seeds, events }: Tally): number {
  return runOverheads.seed * seeds + events
}

/** The same for the guided runs so far. */
export function estimateGuidedCost({ guidedRuns, eventsOfGuidedRuns }: Tally): number {
  return runOverheads.guided * guidedRuns + guidedEventCost * eventsOfGuidedRuns
}

/** The default parameters of a swarm may have no faults, so this also tries the first guided runs'. */
function findVariantWithFaults(scenario: Scenario): Scenario {
  let variant = scenario
  for (let number = 1; number <= batchSizeMin && !hasMovableFaults(variant); number++)
    variant = selectVariant(scenario, {
      parameters: drawParameters(scenario, formatGuidedSeed(number)),
    })
  return hasAimableFaults(variant) ? variant : scenario
}

/**
 * Few seeds ask for a quick check, so the allowance rises steeply up to the default number: at half
 * of it, it is a sixteenth. From there it grows with the square root.
 */
function computeAllowance(declared: Scenario, seedCount: number, effort: SearchEffort): number {
  if (effort === 'light') return 0
  const scenario = findVariantWithFaults(declared)
  if (!hasAimableFaults(scenario)) return 0
  // Rescale, so that a scenario's own default number of seeds counts as `defaultSeeds`.
  const seeds = (seedCount * defaultSeeds) / (scenario.seeds ?? defaultSeeds)
  const ratio = Math.min(seeds, proportionalSeedsMin) / defaultSeeds
  const scale = ratio < 1 ? ratio * ratio * ratio * ratio : Math.sqrt(ratio)
  const divisor =
    getEventCost(scenario) *
    (listPrograms(scenario).length > 0 ? programAllowanceDivisor : 1) *
    (hasMovableFaults(scenario) ? 1 : churnAllowanceDivisor)
  return (defaultAllowance * scale * Math.max(1, seeds / proportionalSeedsMin)) / divisor
}
