// The order, the budgets and the end of a campaign. Every front end executes what `listWork` yields.
//
// Systematic, dense and race runs come first, then the seeds, and then the runs of all the other
// searches, whose budgets follow from the runs before them. For async code under `chaos()`, seeds
// and guided runs find most bugs sooner, so a campaign that ends at its first failure has the
// systematic runs after those.
//
// A campaign that ends at its first failure also gives guided and rough runs turns between the blocks
// of seeds. A turn spends a part of their final budget, in the same batches, so turns change the order
// of a pass and not its runs. Real code, whose runs are expensive, gets guided runs wherever the front
// end can interrupt its seeds.
//
// All decisions depend on counts of runs and events alone, and so not on threads or machines.

import { sumBy } from '../simulator/data/collections.ts'
import { isServiceFaults } from '../simulator/faults/service-faults.ts'
import type { Diagnostic } from '../simulator/kernel/diagnostics.ts'
import { listServiceJitter } from '../simulator/simulation/scenario/jitter.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import type { Tally } from './batch.ts'
import {
  computeGuidedBudget,
  countAffordableGuidedRuns,
  countEarlyGuidedRuns,
  estimateCost,
} from './guided/guided-run-budget.ts'
import { countAffordableRoughRuns, countEarlyRoughRuns, getRoughShare } from './rough-run-budget.ts'
import { runOverheads } from './run-costs.ts'
import {
  countRuns,
  kindsBeforeSeeds,
  type SearchKind,
  type SearchStage,
  searchTraits,
} from './run-kinds.ts'
import {
  describeOmittedSearches,
  type SearchRequest,
  type SearchSelection,
  selectSearches,
} from './search-selection.ts'
import { hasProcesses, hasRealCode, selectSearchedVariant } from './systematic/base-plan.ts'

/** The budgets of the searches, by the effort of a campaign. */
const efforts = {
  /** For `lightcone run`. */
  full: { guided: 'extended', rough: 'full' },
  /** For test runners. */
  quick: { guided: 'full', rough: 'quick' },
  /** For callers that search many variants of the code. */
  light: { guided: 'light', rough: 'quick' },
} as const

export interface CampaignRequest extends SearchRequest {
  readonly effort: keyof typeof efforts
  /** Which scenarios get searches between their seeds. */
  readonly turns: 'all' | 'real-code' | 'none'
  /** Skips the remaining seeds once this many runs have failed. */
  readonly failuresMax?: number | undefined
  /** Skips the seeds after the block in which the first one fails. They must start at 1. */
  readonly endsAtFailure?: boolean | undefined
  /** Runs the seeds even if a search before them has failed. */
  readonly runsAllSeeds?: boolean | undefined
}

export interface CampaignSchedule extends CampaignRequest, SearchSelection {
  readonly scenario: Scenario
}

/** Runs of one search, by their numbers. All systematic runs share one number. */
export interface SearchWork {
  readonly kind: SearchStage
  readonly first: number
  readonly last: number
}

export type Work<Seeds> = SearchWork | { readonly kind: 'seed'; readonly seeds: Seeds }

export function scheduleCampaign(scenario: Scenario, request: CampaignRequest): CampaignSchedule {
  return { ...request, ...selectSearches(scenario, request), scenario }
}

/**
 * Yields a campaign's work in order. The caller executes each item before it takes the next. It may
 * leave a batch of a search at a failure, and it ends the search's turn by skipping a whole batch.
 * @param allSeeds The seeds, in the units that the caller runs at once. A unit is requested only
 *   after the previous one has run, so their number need not be known in advance.
 * @param getTally Returns the counts of all that the caller has executed.
 */
export function* listWork<Seeds>(
  schedule: CampaignSchedule,
  allSeeds: Iterable<Seeds>,
  getTally: () => Tally,
): Generator<Work<Seeds>, void> {
  const { searches, firstNumber, systematicNumber = firstNumber } = schedule
  const earlySearches = listEarlySearches(schedule)
  const systematic: SearchWork[] = searches.includes('systematic')
    ? [{ kind: 'systematic', first: systematicNumber, last: systematicNumber }]
    : []
  const isSystematicLast = defersSystematicRuns(schedule)
  if (!isSystematicLast) yield* systematic
  let knownFailures = 0
  for (const seeds of allSeeds) {
    for (const kind of earlySearches) yield* listBatches(kind, countEarlyRuns)
    const hasSearchFailed = getTally().failed > knownFailures
    if (hasSearchFailed && !schedule.runsAllSeeds) return
    yield { kind: 'seed', seeds }
    const tally = getTally()
    if (hasEnoughFailures(schedule, tally)) return
    knownFailures = tally.failed
  }
  for (const kind of searches)
    if (kind !== 'systematic' && kind !== 'long') yield* listBatches(kind, countFinalRuns)
  if (isSystematicLast && getTally().failed === 0) yield* systematic
  // One that reaches a limit may leave state behind, after which no run can be trusted.
  if (searches.includes('long')) yield* listBatches('long', countFinalRuns)

  function* listBatches(kind: BatchedSearch, countNext: BatchSizer): Generator<SearchWork> {
    for (let tally = getTally(); tally.failed === 0; ) {
      const done = countRuns(tally, kind)
      const count = countNext(schedule, kind, tally)
      if (count === 0) return
      yield { kind, first: firstNumber + done, last: firstNumber + done + count - 1 }
      tally = getTally()
      if (countRuns(tally, kind) === done) return
    }
  }
}

function defersSystematicRuns(schedule: CampaignSchedule): boolean {
  const { scenario, turns, firstNumber, systematicNumber = firstNumber } = schedule
  if (turns !== 'all' || !schedule.searches.includes('systematic')) return false
  const variant = selectSearchedVariant(
    scenario,
    searchTraits.systematic.formatSeed(systematicNumber),
  )
  return !hasProcesses(variant) && !variant.faults.some(isServiceFaults)
}

function hasEnoughFailures(schedule: CampaignSchedule, { seeds, failed }: Tally): boolean {
  const { endsAtFailure, failuresMax = Infinity } = schedule
  return failed >= (endsAtFailure && seeds === findBlockEnd(seeds) ? 1 : failuresMax)
}

/** Whether a campaign may skip seeds after a failure. An expected violation may need any of them. */
export function mayEndAtFailure({ violates }: Scenario): boolean {
  return violates.length === 0
}

/** Seeds come in blocks: so many first, and then each block is as long as all before it. */
export const firstBlockLength = 16

/** Returns the last seed of the block that contains `seed`, in a campaign that starts at seed 1. */
export function findBlockEnd(seed: number): number {
  let end = firstBlockLength
  while (end < seed) end *= 2
  return end
}

type BatchedSearch = Exclude<SearchStage, 'systematic'>

/** Returns the size of a search's next batch; 0 once its budget is spent. */
type BatchSizer = (schedule: CampaignSchedule, kind: BatchedSearch, tally: Tally) => number

/** Lists the searches that have turns between the seeds. */
function listEarlySearches({ scenario, searches, turns }: CampaignSchedule): BatchedSearch[] {
  if (turns === 'all') return searches.filter((kind) => kind === 'guided' || kind === 'rough')
  return turns === 'real-code' && hasRealCode(scenario)
    ? searches.filter((kind) => kind === 'guided')
    : []
}

/** A frequent bug fails one of this many seeds, and must not wait for a search. */
const seedsBeforeTurns = 2 * firstBlockLength

/** For a caller that runs whole blocks: the seeds before the first turn; `Infinity` without turns. */
export function countSeedsBeforeTurns(schedule: CampaignSchedule): number {
  if (listEarlySearches(schedule).length === 0) return Infinity
  return hasRealCode(schedule.scenario) ? firstBlockLength : seedsBeforeTurns
}

function countEarlyRuns(schedule: CampaignSchedule, kind: BatchedSearch, tally: Tally): number {
  const { scenario, seedCount, effort } = schedule
  if (kind === 'guided' && hasRealCode(scenario))
    return countAffordableGuidedRuns(scenario, tally, 'light')
  if (tally.seeds < seedsBeforeTurns || tally.seeds !== findBlockEnd(tally.seeds)) return 0
  return kind === 'guided'
    ? countEarlyGuidedRuns(scenario, tally, efforts[effort].guided, seedCount)
    : countEarlyRoughRuns(scenario, tally, efforts[effort].rough)
}

/** Returns the size of a search's next batch after the seeds. */
export function countFinalRuns(
  schedule: CampaignSchedule,
  kind: BatchedSearch,
  tally: Tally,
): number {
  const { scenario, effort } = schedule
  switch (kind) {
    case 'jitter':
      return countJitterRuns(scenario, tally) - countRuns(tally, kind)
    case 'short-write':
      return countShortWriteRuns(tally) - countRuns(tally, kind)
    case 'guided':
      return countAffordableGuidedRuns(scenario, tally, efforts[effort].guided)
    case 'rough':
      return countAffordableRoughRuns(scenario, tally, efforts[effort].rough)
    case 'long':
      return tally.seeds - countRuns(tally, kind)
  }
}

/** Two writes at the same instant arrive in each order in about half of the runs. */
const jitterRunsMin = 8
const seedsPerJitterRun = 10

/** Returns how many jitter runs follow these seeds; 0 if they would be like any other seed. */
function countJitterRuns(scenario: Scenario, tally: Tally): number {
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

/** For a pass: names the searches that were left out, if these seeds would have paid for a run. */
export function describeOmissions(schedule: CampaignSchedule, tally: Tally): Diagnostic[] {
  const missed = schedule.omissions.filter(
    ({ kind }) => kind === 'systematic' || countFinalRuns(schedule, kind, tally) > 0,
  )
  return describeOmittedSearches(missed)
}

/** Estimates the fraction of a pass that is done, in the costs by which budgets are counted. */
export function estimateProgress(schedule: CampaignSchedule, tally: Tally): number {
  const { scenario, searches, seedCount: seeds } = schedule
  if (tally.seeds === 0) return 0
  const effort = efforts[schedule.effort]
  const getSpent = (kind: SearchKind) =>
    runOverheads.seed * countRuns(tally, kind) + (tally[searchTraits[kind].counters.events] ?? 0)
  const projected = { ...tally, seeds, events: (tally.events * seeds) / tally.seeds }
  const costPerSeed = runOverheads.seed + tally.events / tally.seeds
  let planned = seeds * costPerSeed
  if (searches.includes('guided'))
    planned += computeGuidedBudget(scenario, projected, effort.guided)
  if (searches.includes('rough')) planned += getRoughShare(seeds, effort.rough) * planned
  if (searches.includes('jitter')) planned += countJitterRuns(scenario, projected) * costPerSeed
  if (searches.includes('short-write')) planned += countShortWriteRuns(projected) * costPerSeed
  const spent = estimateCost(tally) + sumBy(['jitter', 'short-write', 'rough'] as const, getSpent)
  const beforeSeeds = sumBy(kindsBeforeSeeds, getSpent)
  return Math.min(1, (beforeSeeds + spent) / (beforeSeeds + planned))
}
