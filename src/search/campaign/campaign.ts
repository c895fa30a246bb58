// A campaign executes and counts the runs of a scenario, in the order that `stages.ts` gives.
// Every front end is a policy on top of it: the test matchers, `check`, `simulated`, the grader,
// and each worker of `lightcone run`, whose campaigns cover one range of seeds and are merged.

import { fromKeys } from '../../simulator/data/collections.ts'
import { DiagnosticSet } from '../../simulator/kernel/diagnostics.ts'
import { HandlerCoverage } from '../../simulator/node/own-handlers.ts'
import { watchPartialResults } from '../../simulator/node/step.ts'
import { showsSharedObject } from '../../simulator/simulation/isolation/shared-objects.ts'
import { type Plan, planOf, type Seed } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { applyParameters, isExpectedIn } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import {
  comparedSeedsMax,
  countDepartures,
  hasComparableVariant,
} from '../departures/departure-count.ts'
import type { GuidedRunOptions } from '../guided/guided-run.ts'
import { GuidedSearch } from '../guided/guided-search.ts'
import { RaceSearch } from '../races/race-search.ts'
import {
  CheckedRuns,
  type CheckOptions,
  listPaths,
  type Repetition,
  type RunPaths,
} from '../runs/checked-runs.ts'
import {
  countRuns,
  type RunKind,
  type SearchKind,
  type SearchStage,
  searchStages,
} from '../runs/run-kinds.ts'
import { hasReachedLimit } from '../runs/run-limits.ts'
import { createRunOptions, type RunSequence, runToEnd } from '../runs/run-sequence.ts'
import {
  type SearchPosition,
  type SystematicLimits,
  supportsSystematicSearch,
} from '../systematic/systematic-search.ts'
import {
  addTallies,
  type Batch,
  batchFromRun,
  batchFromSearchRun,
  emptyBatch,
  mergeBatches,
  type SearchRunResult,
  type Tally,
} from './batch.ts'
import { type DistinctFailure, DistinctFailures } from './distinct-failures.ts'
import type { SearchEffort } from './guided-run-budget.ts'
import { IdleStateWatcher } from './idle-states.ts'
import {
  type CampaignRequest,
  type CampaignSchedule,
  describeOmissions,
  formatSearchSeed,
  listWork,
  mayEndAtFailure,
  type SearchWork,
  scheduleCampaign,
} from './stages.ts'
import { runSystematicStage } from './systematic-stage.ts'

/** Executes one run of a campaign with at least these options. Guided runs do not use it. */
export type RunExecutor = (
  options: SimulationOptions & { readonly plan: Plan },
  kind: RunKind,
) => Run

export interface CampaignPolicy
  extends Pick<
    CampaignRequest,
    'failuresMax' | 'endsAtFailure' | 'isOfOneProperty' | 'withOneSeed' | 'sharesBudget'
  > {
  readonly seeds: Iterable<Seed>
  /** The number of the first guided run; `null` for no runs besides the seeds. */
  readonly firstGuidedRun: number | null
  /** A `light` campaign has few guided runs, no rough or contested runs, and no turns for handlers. */
  readonly effort?: SearchEffort
  /** Called before each seed, and each batch of a search. */
  readonly onProgress?: (campaign: Campaign) => void
  readonly execute?: RunExecutor
  /**
   * Checks only a sample of runs for shared memory, even if nodes hold one mutable object, and
   * compares no run with its repetitions.
   */
  readonly checksOnlySample?: boolean
  /** Counts the seeds in which a variant departs from its base. */
  readonly countsDepartures?: boolean
}

export interface CampaignResult {
  /** The counts of seeds, guided runs, failures and faults, and the results of each property. */
  readonly batch: Batch
  /** From the shortest on. Expected violations (`scenario.violates`) are not failures. */
  readonly failures: readonly DistinctFailure[]
}

export function runCampaign(scenario: Scenario, policy: CampaignPolicy): CampaignResult {
  const campaign = new Campaign(scenario, policy.execute)
  campaign.checksOnlySample = policy.checksOnlySample ?? false
  if (policy.countsDepartures) campaign.countDepartures()
  const { firstGuidedRun, failuresMax, isOfOneProperty, withOneSeed, sharesBudget } = policy
  const seeds = [...policy.seeds]
  const isLight = policy.effort === 'light'
  const endsAtFailure = policy.endsAtFailure && mayEndAtFailure(scenario)
  const offered = isLight
    ? searchStages.filter((kind) => kind !== 'rough' && kind !== 'contested')
    : searchStages
  const schedule = scheduleCampaign(scenario, {
    offered: firstGuidedRun === null ? [] : offered,
    seedCount: seeds.length,
    firstNumber: firstGuidedRun ?? 0,
    effort: isLight ? 'light' : 'quick',
    turns: !isLight && (endsAtFailure || failuresMax === 1) ? 'all' : 'real-code',
    isOfOneProperty,
    withOneSeed,
    endsAtFailure,
    failuresMax,
    sharesBudget,
  })
  for (const work of listWork(schedule, seeds, () => campaign.tally)) {
    policy.onProgress?.(campaign)
    if (work.kind === 'seed') campaign.run(planOf(scenario, work.seeds))
    else runToEnd(campaign.iterateSearch(work, { seedCount: seeds.length }))
  }
  if (campaign.tally.failed === 0) campaign.noteOmissions(schedule)
  return campaign
}

/** Returns a scenario in whose campaign an expected violation counts as a failure too. */
export function forbidViolations(scenario: Scenario): Scenario {
  const { holds, violates } = scenario
  return violates.length === 0
    ? scenario
    : { ...scenario, holds: [...holds, ...violates], violates: [] }
}

export function* listSeeds(first: number, last: number): Generator<number> {
  for (let seed = first; seed <= last; seed++) yield seed
}

interface SystematicOptions extends SystematicLimits {
  /** The runs get the budget of this many seeds. */
  readonly seedCount: number
  readonly failuresMax?: number
}

/**
 * Merge the batches of single runs this often. Keeping them all would promote them to V8's old
 * generation, and merging each one would re-sort the metrics.
 */
const mergeInterval = 32

/** A campaign in progress, for front ends that supply its plans or act between its steps. */
export class Campaign implements CampaignResult {
  readonly checkedRuns: CheckedRuns
  readonly diagnostics = new DiagnosticSet()
  checksOnlySample = false
  /** The counts of `batch`, which are cheaper to read. */
  tally: Tally = addTallies()
  /** Where systematic runs with the option `resumeFrom` have stopped, if they can continue. */
  searchPosition: SearchPosition | undefined
  private readonly scenario: Scenario
  private readonly execute: RunExecutor
  private readonly empty: Batch
  private merged: Batch[]
  private readonly unmerged: Batch[] = []
  private readonly distinctFailures = new DistinctFailures()
  /** The expected violations that some run has produced. */
  private readonly shown = new Set<string>()
  private readonly handlers = new HandlerCoverage()
  private readonly idleStates = new IdleStateWatcher()
  private search: GuidedSearch | null = null
  /** How many more seeds to compare with the bases of their variants. */
  private seedsToCompare = 0

  constructor(
    scenario: Scenario,
    execute: RunExecutor = (options) => simulate(scenario, options),
    checkedRuns = new CheckedRuns(scenario),
  ) {
    this.checkedRuns = checkedRuns
    this.scenario = scenario
    this.execute = (options, kind) => this.diagnostics.collect(() => execute(options, kind))
    this.empty = emptyBatch(scenario)
    this.merged = [this.empty]
  }

  get batch(): Batch {
    this.merged = [mergeBatches(...this.merged, ...this.unmerged.splice(0))]
    const handlerUses = this.handlers.getUses()
    return { ...this.merged[0]!, handlerUses, diagnostics: this.diagnostics.list() }
  }

  get failures(): DistinctFailure[] {
    return this.distinctFailures.list()
  }

  /** Executes and counts the runs of a search, until one fails. */
  *iterateSearch({ kind, first, last }: SearchWork, systematic: SystematicOptions): RunSequence {
    if (kind === 'systematic') return yield* this.iterateSystematic(first, systematic)
    for (let number = first; number <= last && this.tally.failed === 0; number++) {
      yield
      if (kind === 'guided') {
        this.search ??= new GuidedSearch(this.scenario)
        this.runGuidedRun(this.search, number)
      } else this.runLabelled(kind, number)
    }
  }

  /**
   * Fails each call in turn, if the scenario allows that, within the budget for `seedCount` seeds.
   * Dense and race runs may follow.
   * @param number Selects the seed that these runs share.
   */
  runSystematic(number: number, seedCount: number, limits?: SystematicLimits): void {
    if (supportsSystematicSearch(this.scenario, number))
      runToEnd(this.iterateSystematic(number, { ...limits, seedCount }))
  }

  *iterateSystematic(
    number: number,
    { seedCount, failuresMax = 1, ...limits }: SystematicOptions,
  ): RunSequence {
    const { callCoverage, position } = yield* runSystematicStage(this.scenario, number, {
      seedCount,
      limits,
      failuresMax,
      diagnostics: this.diagnostics,
      execute: (options, kind) => this.runSearched(options, kind),
      countFailures: () => this.tally.failed,
    })
    this.searchPosition = position ?? this.searchPosition
    this.add({ ...this.empty, callCoverage }, null, 'systematic')
  }

  /** Executes and counts the runs of one race search, until one fails. */
  repeatRaceSearch(number: number): void {
    const search = new RaceSearch(this.scenario, number)
    while (search.upcomingPlans.length > 0 && this.tally.failed === 0)
      search.runNext((plan) => this.runSearched(createRunOptions(plan), 'race'))
  }

  /** Executes and counts one run of a search whose seed labels generate its plans. */
  runLabelled(kind: Exclude<SearchStage, 'systematic' | 'guided'>, number: number): void {
    const index = countRuns(this.tally, kind)
    const seed = formatSearchSeed(this.scenario, kind, index, number - index)
    this.runSearched({ plan: planOf(this.scenario, seed) }, kind)
  }

  /** Returns the run with the verdict that counts for the search. */
  private runSearched(options: Parameters<RunExecutor>[0], kind: SearchKind): Run {
    const run = this.execute(options, kind)
    const verdict = this.addSearchRun(kind, {
      events: run.events,
      faultCoverage: run.perils ?? [],
      failingRun: run.verdict === 'violated' ? run : null,
      isUndecided: run.verdict === 'undecided',
      isExhausted: hasReachedLimit(this.scenario, run),
    })
    return verdict === run.verdict ? run : { ...run, verdict }
  }

  /**
   * Counts the run of a search, and returns its verdict. An expected violation could cause any
   * other, so a run that shows one does not fail.
   */
  private addSearchRun(kind: SearchKind, result: SearchRunResult): Run['verdict'] {
    const { scenario } = this
    const run = result.failingRun
    const violated = run?.violations.map(({ property }) => property) ?? []
    const unexpected = violated.filter((name) => !isExpectedIn(scenario, run!.plan, name))
    const failingRun = unexpected.length === violated.length ? run : null
    const isUndecided = failingRun === null && (result.isUndecided || run?.isUndecided === true)
    const counted = { ...result, failingRun, isUndecided }
    this.add(batchFromSearchRun(scenario, this.empty, kind, counted), failingRun, kind)
    if (failingRun !== null) return 'violated'
    if (unexpected.length === 0) return isUndecided ? 'undecided' : 'passed'
    this.add({ ...this.empty, ignoredViolations: fromKeys(unexpected, () => 1) }, null, kind)
    return 'undecided'
  }

  /** For a pass: adds a diagnostic for the searches that the schedule has left out. */
  noteOmissions(schedule: CampaignSchedule): void {
    for (const note of describeOmissions(schedule, this.tally)) this.diagnostics.add(note)
  }

  runSeeds(seeds: Iterable<Seed>, failuresMax = Infinity): void {
    for (const seed of seeds) {
      this.run(planOf(this.scenario, seed))
      if (this.tally.failed >= failuresMax) return
    }
  }

  /**
   * Makes the first seeds count whether a variant departs from its base.
   * @param earlierSeeds The seeds of the whole campaign that precede those of this part.
   */
  countDepartures(earlierSeeds = 0): void {
    if (hasComparableVariant(this.scenario)) this.seedsToCompare = comparedSeedsMax - earlierSeeds
  }

  /** Executes and counts one ordinary run. */
  run(plan: Plan): Run {
    const { scenario, shown } = this
    const isChecked = this.checkedRuns.includesSeed(plan.seed)
    const checks = this.selectChecks(isChecked)
    const resultPaths = new Set<string>()
    const run = watchPartialResults(
      ({ path }) => resultPaths.add(path),
      () => this.execute({ plan, ...checks }, 'seed'),
    )
    this.handlers.declare(applyParameters(scenario, plan.parameters))
    // Count each expected violation once, because building its message can take longer than the run.
    const violations = run.violations.filter(
      ({ property }) => !(shown.has(property) && isExpectedIn(scenario, plan, property)),
    )
    const isThrottled = run.plan.throttleLoopsAfter !== plan.throttleLoopsAfter
    const batch = batchFromRun(scenario, { ...run, violations }, isThrottled)
    for (const { property } of batch.shown) shown.add(property)
    if (batch.failed === 0)
      this.checkSharing(
        { id: plan.seed, isChecked, paths: listPaths(run) },
        checks,
        createRepetition(scenario, run.plan),
      )
    if (batch.failed === 0 && !this.checksOnlySample)
      this.checkedRuns.compareIfFirst(run, resultPaths)
    const isCompared = this.seedsToCompare-- > 0 && batch.failed === 0
    const departures = isCompared && { departures: countDepartures(scenario, run) }
    const idleStates = !this.checksOnlySample && this.idleStates.observe(scenario, run)
    this.add({ ...batch, ...departures, ...(idleStates && { idleStates }) }, run, 'seed')
    return run
  }

  /** Executes and counts one guided run. */
  runGuidedRun(
    search: GuidedSearch,
    runNumber: number,
    options: Pick<GuidedRunOptions, 'perils'> = {},
  ): void {
    const checks = this.selectChecks(this.checkedRuns.includesGuidedRun(runNumber))
    const result = this.diagnostics.collect(() => search.run(runNumber, { ...options, ...checks }))
    // The full check needs a plan, so a guided run never counts as checked.
    const visit = { id: `${runNumber}`, isChecked: false, paths: result.paths }
    if (result.failingRun === null)
      this.checkSharing(visit, checks, (repeated) => search.repeat(runNumber, repeated))
    this.addSearchRun('guided', result)
  }

  private selectChecks(isChecked: boolean): CheckOptions {
    return this.checksOnlySample && !isChecked ? {} : this.checkedRuns.createOptions(isChecked)
  }

  private checkSharing(run: RunPaths, options: CheckOptions, repeat: Repetition): void {
    const { checkedRuns, diagnostics } = this
    diagnostics.collect(() => {
      checkedRuns.complete(run, options, repeat)
      if (this.checksOnlySample) return
      if (showsSharedObject(diagnostics.list())) checkedRuns.includeAll()
      else checkedRuns.filterUncleared()
    })
  }

  private add(batch: Batch, run: Run | null, kind: RunKind): void {
    this.tally = addTallies(this.tally, batch)
    if (this.unmerged.push(batch) === mergeInterval)
      this.merged.push(mergeBatches(...this.unmerged.splice(0)))
    if (run === null || batch.failed === 0) return
    const violation = run.violations.find(
      ({ property }) => !isExpectedIn(this.scenario, run.plan, property),
    )!
    this.distinctFailures.add(run, violation, kind)
  }
}

function createRepetition(scenario: Scenario, plan: Plan): Repetition {
  return (options) => simulate(scenario, { plan, ...options })
}
