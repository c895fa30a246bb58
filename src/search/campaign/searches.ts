// The policy of each search: where it applies, and what it may spend. Its label and its counters,
// which are stored and give the totals of a report, are in `run-kinds.ts`.
//
// Costs are in events of an ordinary run (see `run-costs.ts`).

import { sumBy } from '../../simulator/data/collections.ts'
import { allowsContestedRuns } from '../../simulator/simulation/scenario/contested-runs.ts'
import { listServiceJitter } from '../../simulator/simulation/scenario/jitter.ts'
import { allowsRoughRuns } from '../../simulator/simulation/scenario/rough-runs.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { listNodesWithFs } from '../../simulator/simulation/scenario/short-write-runs.ts'
import { hasRealCode } from '../runs/base-plan.ts'
import { runOverheads } from '../runs/run-costs.ts'
import {
  countEvents,
  countRuns,
  kindsBeforeSeeds,
  type SearchKind,
  type SearchStage,
} from '../runs/run-kinds.ts'
import { supportsSystematicSearch } from '../systematic/systematic-search.ts'
import type { Tally } from './batch.ts'
import {
  type BudgetShares,
  countContestedRuns,
  estimateContestedRunCost,
  getBudgetShares,
  unsharedBudgets,
} from './contested-run-budget.ts'
import {
  computeGuidedBudget,
  countAffordableGuidedRuns,
  countEarlyGuidedRuns,
  estimateGuidedCost,
  estimateSeedCost,
  hasGuidedRuns,
} from './guided-run-budget.ts'
import {
  countAffordableRoughRuns,
  countNextBatch,
  getBatchSize,
  getRoughShare,
} from './rough-run-budget.ts'

/** The budgets of the searches, by the effort of a campaign. */
const efforts = {
  /** For `lightcone run`. */
  full: { guided: 'extended', rough: 'full' },
  /** For test runners. */
  quick: { guided: 'full', rough: 'quick' },
  /** For callers that search many variants of the code. */
  light: { guided: 'light', rough: 'quick' },
} as const

export type CampaignEffort = keyof typeof efforts

/** What a budget depends on, besides the runs so far. */
interface BudgetContext {
  readonly scenario: Scenario
  readonly effort: CampaignEffort
  readonly seedCount: number
  /** All searches of the campaign. */
  readonly searches: readonly SearchStage[]
  readonly sharesBudget?: boolean | undefined
}

interface SearchPolicy {
  /** @param number That of its first run. */
  readonly appliesTo: (scenario: Scenario, number: number) => boolean
  /**
   * Whether it hunts for violations in every generation of seeds. The others aim at no property, so
   * they run once, and an expected violation leaves most of their runs useful.
   */
  readonly isAimed: boolean
  /** Returns the size of its next batch after the seeds; 0 once its budget is spent. */
  readonly countNext: (context: BudgetContext, tally: Tally) => number
  /** The same for a turn between two blocks of seeds. Absent if it takes no turns. */
  readonly countInTurn?: (context: BudgetContext, tally: Tally) => number
  /** Returns the cost of all its runs in a pass whose seeds have this tally. */
  readonly estimateBudget: (context: BudgetContext, tally: Tally) => number
  /** Returns the cost of its runs so far. */
  readonly estimateCost: (context: BudgetContext, tally: Tally) => number
}

export const searchPolicies: Readonly<Record<SearchStage, SearchPolicy>> = {
  // This stage is one item of work, and keeps to a budget of its own.
  systematic: {
    appliesTo: supportsSystematicSearch,
    isAimed: false,
    countNext: () => 0,
    estimateBudget: (_context, tally) => estimateRunCost(tally, ...kindsBeforeSeeds),
    estimateCost: (_context, tally) => estimateRunCost(tally, ...kindsBeforeSeeds),
  },
  jitter: createCountedSearch('jitter', hasRealCode, countJitterRuns),
  'short-write': createCountedSearch(
    'short-write',
    (scenario) => listNodesWithFs(scenario).length > 0,
    countShortWriteRuns,
  ),
  guided: {
    appliesTo: hasGuidedRuns,
    isAimed: true,
    countNext: (context, tally) =>
      countAffordableGuidedRuns(
        context.scenario,
        tally,
        efforts[context.effort].guided,
        getShares(context).guided,
      ),
    countInTurn: (context, tally) =>
      countEarlyGuidedRuns(
        context.scenario,
        tally,
        efforts[context.effort].guided,
        context.seedCount,
        getShares(context).guided,
      ),
    estimateBudget: (context, tally) =>
      getShares(context).guided * estimateGuidedBudget(context, tally),
    estimateCost: (_context, tally) => estimateGuidedCost(tally),
  },
  rough: {
    appliesTo: allowsRoughRuns,
    isAimed: true,
    countNext: countNextRoughRuns,
    countInTurn: (context, tally) =>
      requireWholeBatch('rough', tally, countNextRoughRuns(context, tally)),
    estimateBudget: (context, tally) => estimateRoughBudget(context, tally, getShares(context)),
    estimateCost: (_context, tally) => estimateRunCost(tally, 'rough'),
  },
  contested: {
    appliesTo: allowsContestedRuns,
    isAimed: true,
    countNext: countNextContestedRuns,
    countInTurn: (context, tally) =>
      requireWholeBatch('contested', tally, countNextContestedRuns(context, tally)),
    estimateBudget: computeContestedBudget,
    estimateCost: ({ scenario }, tally) =>
      countRuns(tally, 'contested') * estimateContestedRunCost(scenario, tally),
  },
  long: createCountedSearch(
    'long',
    ({ drawOperations }) => drawOperations !== undefined,
    ({ seeds }) => seeds,
  ),
}

/** Creates a search whose budget is a number of runs, each taken to cost as much as a seed. */
function createCountedSearch(
  kind: SearchStage,
  appliesTo: SearchPolicy['appliesTo'],
  countAll: (tally: Tally, scenario: Scenario) => number,
): SearchPolicy {
  return {
    appliesTo,
    isAimed: false,
    countNext: ({ scenario }, tally) => countAll(tally, scenario) - countRuns(tally, kind),
    estimateBudget: ({ scenario }, tally) => estimateCostOfSeeds(tally, countAll(tally, scenario)),
    estimateCost: (_context, tally) => estimateCostOfSeeds(tally, countRuns(tally, kind)),
  }
}

function estimateCostOfSeeds(tally: Tally, count: number): number {
  return (count * estimateSeedCost(tally)) / tally.seeds
}

function estimateRunCost(tally: Tally, ...kinds: readonly SearchKind[]): number {
  return sumBy(
    kinds,
    (kind) => runOverheads.seed * countRuns(tally, kind) + countEvents(tally, kind),
  )
}

function estimateGuidedBudget({ scenario, effort, searches }: BudgetContext, tally: Tally): number {
  return searches.includes('guided')
    ? computeGuidedBudget(scenario, tally, efforts[effort].guided)
    : 0
}

function estimateRoughBudget(context: BudgetContext, tally: Tally, shares: BudgetShares): number {
  if (!context.searches.includes('rough')) return 0
  const earlierCost = estimateSeedCost(tally) + shares.guided * estimateGuidedBudget(context, tally)
  return shares.rough * getRoughShare(tally.seeds, efforts[context.effort].rough) * earlierCost
}

function countNextRoughRuns(context: BudgetContext, tally: Tally): number {
  const { scenario, effort } = context
  return countAffordableRoughRuns(scenario, tally, efforts[effort].rough, getShares(context).rough)
}

function getShares({ scenario, searches, sharesBudget }: BudgetContext): BudgetShares {
  return sharesBudget || searches.includes('contested')
    ? getBudgetShares(scenario)
    : unsharedBudgets
}

function computeContestedBudget(context: BudgetContext, tally: Tally): number {
  const count = countFixedContestedRuns(context, tally)
  if (count !== null) return count * estimateContestedRunCost(context.scenario, tally)
  const others =
    estimateGuidedBudget(context, tally) + estimateRoughBudget(context, tally, unsharedBudgets)
  return getBudgetShares(context.scenario).contested * others
}

function countFixedContestedRuns({ scenario, effort }: BudgetContext, tally: Tally): number | null {
  return countContestedRuns(scenario, tally.seeds, effort === 'quick')
}

function countNextContestedRuns(context: BudgetContext, tally: Tally): number {
  if (tally.seeds === 0) return 0
  const costPerRun = estimateContestedRunCost(context.scenario, tally)
  const total =
    countFixedContestedRuns(context, tally) ??
    Math.floor(computeContestedBudget(context, tally) / costPerRun)
  return countNextBatch(countRuns(tally, 'contested'), total)
}

/** A turn has only whole batches, so that it does not change the batches of a pass. */
function requireWholeBatch(kind: SearchStage, tally: Tally, count: number): number {
  return count === getBatchSize(countRuns(tally, kind)) ? count : 0
}

/** Two writes at the same instant arrive in each order in about half of the runs. */
const jitterRunsMin = 8
const seedsPerJitterRun = 10

/** Returns how many jitter runs follow these seeds; 0 if they would be like any other seed. */
function countJitterRuns(tally: Tally, scenario: Scenario): number {
  const mayDiffer =
    tally.hasConcurrentSockets ||
    Object.keys(scenario.nodes).some((node) => listServiceJitter(scenario, node).length > 0)
  return mayDiffer ? jitterRunsMin + Math.floor(tally.seeds / seedsPerJitterRun) : 0
}

/** A short write often shows only if no later write replaces it. */
const shortWriteRunsMin = 16
const seedsPerShortWriteRun = 2

function countShortWriteRuns({ hasFullDisk, seeds }: Tally): number {
  return hasFullDisk ? shortWriteRunsMin + Math.floor(seeds / seedsPerShortWriteRun) : 0
}
