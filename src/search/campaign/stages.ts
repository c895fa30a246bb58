// The order, the budgets and the end of a campaign. Every front end executes what `listWork` yields.
//
// Systematic, dense and race runs come first, then the seeds, and then the runs of all the other
// searches, whose budgets follow from the runs before them. For async code under `chaos()`, seeds
// and guided runs find most bugs sooner, so a campaign that ends at its first failure has the
// systematic runs after those.
//
// A campaign that ends at its first failure also gives guided, rough and contested runs turns between
// the blocks of seeds. A turn spends a part of their final budget, in the same batches, so turns change
// the order of a pass and not its runs. Real code, whose runs are expensive, gets guided runs wherever
// the front end can interrupt its seeds.
//
// All decisions depend on counts of runs and events alone, and so not on threads or machines.

import { sumBy } from '../../simulator/data/collections.ts'
import { isServiceFaults } from '../../simulator/faults/service-faults.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import type { RoughSettings, Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { hasProcesses, hasRealCode, selectSearchedVariant } from '../runs/base-plan.ts'
import { countRuns, type SearchKind, type SearchStage, searchTraits } from '../runs/run-kinds.ts'
import type { Tally } from './batch.ts'
import { countAffordableGuidedRuns, estimateSeedCost } from './guided-run-budget.ts'
import {
  describeOmittedSearches,
  type SearchRequest,
  type SearchSelection,
  selectSearches,
} from './search-selection.ts'
import { type CampaignEffort, searchPolicies } from './searches.ts'

export interface CampaignRequest extends SearchRequest {
  readonly effort: CampaignEffort
  /** Which scenarios get searches between their seeds. */
  readonly turns: 'all' | 'real-code' | 'none'
  /** Skips the remaining seeds once this many runs have failed. */
  readonly failuresMax?: number | undefined
  /** Skips the seeds after the block in which the first one fails. They must start at 1. */
  readonly endsAtFailure?: boolean | undefined
  /** Leaves a part of the budget to contested runs that another campaign makes. */
  readonly sharesBudget?: boolean | undefined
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
  for (const kind of searches) if (kind !== 'long') yield* listBatches(kind, countFinalRuns)
  if (isSystematicLast && getTally().failed === 0) yield* systematic
  // One that reaches a limit may leave state behind, after which no run can be trusted.
  if (searches.includes('long')) yield* listBatches('long', countFinalRuns)

  function* listBatches(kind: SearchStage, countNext: BatchSizer): Generator<SearchWork> {
    for (let tally = getTally(); tally.failed === 0;) {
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

/** Returns the size of a search's next batch; 0 once its budget is spent. */
type BatchSizer = (schedule: CampaignSchedule, kind: SearchStage, tally: Tally) => number

/** Lists the searches that have turns between the seeds. */
function listEarlySearches({ scenario, searches, turns }: CampaignSchedule): SearchStage[] {
  if (turns === 'all') return searches.filter((kind) => searchPolicies[kind].countInTurn)
  return turns === 'real-code' && hasRealCode(scenario)
    ? searches.filter((kind) => kind === 'guided' || findQuota(scenario, kind))
    : []
}

/** Returns the seed label of a search's run, given how many have preceded it in its campaign. */
export function formatSearchSeed(
  scenario: Scenario,
  kind: SearchKind,
  index: number,
  firstNumber: number,
): string {
  const quota = findQuota(scenario, kind)
  return quota?.formatSeed(index, firstNumber) ?? searchTraits[kind].formatSeed(firstNumber + index)
}

function findQuota({ variable }: Scenario, kind: SearchKind): RoughSettings['quota'] {
  return kind === 'rough' ? variable?.rough?.quota : undefined
}

/** A frequent bug fails one of this many seeds, and must not wait for a search. */
const seedsBeforeTurns = 2 * firstBlockLength

/** For a caller that runs whole blocks: the seeds before the first turn; `Infinity` without turns. */
export function countSeedsBeforeTurns(schedule: CampaignSchedule): number {
  if (listEarlySearches(schedule).length === 0) return Infinity
  return hasRealCode(schedule.scenario) ? firstBlockLength : seedsBeforeTurns
}

function countEarlyRuns(schedule: CampaignSchedule, kind: SearchStage, tally: Tally): number {
  const { scenario } = schedule
  if (kind === 'guided' && hasRealCode(scenario))
    return countAffordableGuidedRuns(scenario, tally, 'light')
  const quota = findQuota(scenario, kind)
  if (quota) return Math.max(0, countFinalRuns(schedule, kind, tally) - quota.heldBack)
  if (tally.seeds < seedsBeforeTurns || tally.seeds !== findBlockEnd(tally.seeds)) return 0
  return searchPolicies[kind].countInTurn!(schedule, tally)
}

/** Returns the size of a search's next batch after the seeds. */
export function countFinalRuns(
  schedule: CampaignSchedule,
  kind: SearchStage,
  tally: Tally,
): number {
  return searchPolicies[kind].countNext(schedule, tally)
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
  if (tally.seeds === 0) return 0
  const seeds = schedule.seedCount
  const projected = { ...tally, seeds, events: (tally.events * seeds) / tally.seeds }
  const policies = schedule.searches.map((kind) => searchPolicies[kind])
  const planned = sumBy(policies, ({ estimateBudget }) => estimateBudget(schedule, projected))
  const spent = sumBy(policies, ({ estimateCost }) => estimateCost(schedule, tally))
  return Math.min(1, (estimateSeedCost(tally) + spent) / (estimateSeedCost(projected) + planned))
}
