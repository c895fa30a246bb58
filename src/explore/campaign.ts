// A campaign executes and counts the runs of a scenario, in the order that `stages.ts` gives.
// Every front end is a policy on top of it: the test matchers, `check`, `simulated`, the grader,
// and each worker of `lightcone run`, whose campaigns cover one range of seeds and are merged.

import { DiagnosticSet } from '../simulator/kernel/diagnostics.ts'
import { HandlerCoverage } from '../simulator/node/own-handlers.ts'
import { showsSharedObject } from '../simulator/simulation/isolation/shared-objects.ts'
import { formatJitterSeed } from '../simulator/simulation/scenario/jitter.ts'
import { type Plan, planOf, type Seed } from '../simulator/simulation/scenario/plan.ts'
import { formatRoughSeed } from '../simulator/simulation/scenario/rough-runs.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import { applyParameters, isExpectedIn } from '../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../simulator/simulation/simulate.ts'
import type { Run, SimulationOptions } from '../simulator/simulation/simulation.ts'
import {
  type Batch,
  batchFromGuidedRun,
  batchFromRoughRun,
  batchFromRun,
  emptyBatch,
  mergeBatches,
  withoutMetrics,
} from './batch.ts'
import {
  CheckedRuns,
  type CheckOptions,
  listPaths,
  type Repetition,
  type RunPaths,
} from './checked-runs.ts'
import {
  comparedSeedsMax,
  countDepartures,
  hasComparableVariant,
} from './departures/departure-count.ts'
import { type DistinctFailure, DistinctFailures } from './distinct-failures.ts'
import type { GuidedRunOptions } from './guided/guided-run.ts'
import { countAffordableGuidedRuns, type SearchEffort } from './guided/guided-run-budget.ts'
import { GuidedSearch } from './guided/guided-search.ts'
import { countAffordableRoughRuns } from './rough-run-budget.ts'
import { type RunSequence, runToEnd } from './run-sequence.ts'
import { countJitterRuns, findBlockEnd, listStages } from './stages.ts'
import {
  type SearchPosition,
  type SystematicLimits,
  supportsSystematicSearch,
} from './systematic/systematic-search.ts'
import { runSystematicStage } from './systematic/systematic-stage.ts'

/** Executes one run of a campaign with at least these options. */
export type RunExecutor = (options: SimulationOptions & { readonly plan: Plan }) => Run

export interface CampaignPolicy {
  readonly seeds: Iterable<Seed>
  /** The number of the first guided run; `null` for no runs besides the seeds. */
  readonly firstGuidedRun: number | null
  /** A `light` campaign has few guided runs, and no rough runs. */
  readonly effort?: SearchEffort
  /** Skips the remaining seeds once this many have failed. By default, all run. */
  readonly failuresMax?: number
  /** Skips the seeds after the block in which the first one fails. They must start at 1. */
  readonly endsAtFailure?: boolean
  /** Called before each stage, of which each seed is one. */
  readonly onProgress?: (campaign: Campaign) => void
  readonly execute?: RunExecutor
  /** Checks only a sample of runs for shared memory, even if nodes hold one mutable object. */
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
  const { firstGuidedRun, failuresMax = Infinity, effort } = policy
  const seeds = [...policy.seeds]
  const isSearching = firstGuidedRun !== null
  const number = firstGuidedRun ?? 0
  let seedCount = 0
  for (const stage of listStages(scenario, seeds, {
    systematic: isSearching,
    guided: isSearching,
  })) {
    policy.onProgress?.(campaign)
    if (stage.type === 'systematic') campaign.runSystematic(number, seeds.length)
    else if (stage.type === 'seeds') campaign.run(planOf(scenario, stage.block))
    else if (stage.type === 'jitter') campaign.runJitter(number)
    else if (stage.type === 'guided')
      campaign.runGuided(number, effort === 'light' ? effort : stage.effort)
    else if (effort !== 'light') campaign.runRough(number)
    if (stage.type === 'seeds') seedCount++
    const mayEnd = policy.endsAtFailure && seedCount === findBlockEnd(seedCount)
    if (campaign.hasSearchFailed || campaign.failedRuns >= (mayEnd ? 1 : failuresMax)) break
  }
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
  readonly execute?: RunExecutor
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
  failedRuns = 0
  /** Whether a systematic or guided run has failed. */
  hasSearchFailed = false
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
  private search: GuidedSearch | null = null
  /** How many more seeds to compare with the bases of their variants. */
  private seedsToCompare = 0
  private vitals: Int32Array | undefined

  constructor(
    scenario: Scenario,
    execute: RunExecutor = (options) => simulate(scenario, options),
    checkedRuns = new CheckedRuns(scenario),
  ) {
    this.checkedRuns = checkedRuns
    this.scenario = scenario
    this.execute = (options) => this.diagnostics.collect(() => execute(options))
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

  /**
   * Fails each call in turn, if the scenario allows that, within the budget for `seedCount` seeds.
   * With generated operations, dense runs follow.
   * @param number Selects the seed that these runs share.
   */
  runSystematic(number: number, seedCount: number, options?: SystematicOptions): void {
    runToEnd(this.iterateSystematic(number, seedCount, options))
  }

  *iterateSystematic(
    number: number,
    seedCount: number,
    { execute = this.execute, failuresMax = 1, ...limits }: SystematicOptions = {},
  ): RunSequence {
    if (!supportsSystematicSearch(this.scenario, number)) return
    const { callCoverage, position } = yield* runSystematicStage(this.scenario, number, {
      seedCount,
      limits,
      failuresMax,
      diagnostics: this.diagnostics,
      execute: (options) => this.diagnostics.collect(() => execute(options)),
      addFailure: (run) => this.addSearchedFailure(run),
      countFailures: () => this.failedRuns,
    })
    this.searchPosition = position ?? this.searchPosition
    this.add({ ...this.empty, callCoverage }, null, true)
  }

  /** Executes the jitter runs that the seeds so far call for, until one fails. */
  runJitter(firstNumber: number): void {
    runToEnd(this.iterateJitter(firstNumber))
  }

  *iterateJitter(firstNumber: number, execute = this.execute): RunSequence {
    const count = countJitterRuns(this.scenario, this.batch)
    for (let index = 0; index < count && this.failedRuns === 0; index++) {
      yield
      this.runJitterRun(firstNumber + index, execute)
    }
  }

  runJitterRun(number: number, execute: RunExecutor): void {
    const plan = planOf(this.scenario, formatJitterSeed(number))
    const run = this.diagnostics.collect(() => execute({ plan }))
    if (run.verdict === 'violated') this.addSearchedFailure(run)
  }

  private addSearchedFailure(run: Run): void {
    const batch = withoutMetrics(batchFromRun(this.scenario, run, true))
    this.add({ ...batch, seeds: 0, events: 0 }, run, true)
  }

  runSeeds(seeds: Iterable<Seed>, failuresMax = Infinity): void {
    for (const seed of seeds) {
      this.run(planOf(this.scenario, seed))
      if (this.failedRuns >= failuresMax) return
    }
  }

  /**
   * Makes the first seeds count whether a variant departs from its base.
   * @param earlierSeeds The seeds of the whole campaign that precede those of this part.
   * @param vitals Progress counters shared with a watchdog thread.
   */
  countDepartures(earlierSeeds = 0, vitals?: Int32Array): void {
    if (hasComparableVariant(this.scenario)) this.seedsToCompare = comparedSeedsMax - earlierSeeds
    this.vitals = vitals
  }

  /** Executes and counts one ordinary run. */
  run(plan: Plan): Run {
    const { scenario, shown } = this
    const isChecked = this.checkedRuns.includesSeed(plan.seed)
    const checks = this.selectChecks(isChecked)
    const run = this.execute({ plan, ...checks })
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
    const isCompared = this.seedsToCompare-- > 0 && batch.failed === 0
    const departures = isCompared && { departures: countDepartures(scenario, run, this.vitals) }
    this.add(departures ? { ...batch, ...departures } : batch, run, false)
    return run
  }

  /**
   * Unless a run has failed, executes guided runs until one fails or the budget that the ordinary
   * runs have accrued is spent.
   */
  runGuided(firstNumber: number, effort: SearchEffort = 'full'): void {
    runToEnd(this.iterateGuided(firstNumber, effort))
  }

  *iterateGuided(firstNumber: number, effort: SearchEffort): RunSequence {
    while (this.failedRuns === 0) {
      const { batch } = this
      const count = countAffordableGuidedRuns(this.scenario, batch, effort)
      if (count === 0) return
      this.search ??= new GuidedSearch(this.scenario)
      for (let index = 0; index < count && this.failedRuns === 0; index++) {
        yield
        this.runGuidedRun(this.search, firstNumber + batch.games + index)
      }
    }
  }

  /** Executes and counts one guided run. */
  runGuidedRun(
    search: GuidedSearch,
    runNumber: number,
    options: Pick<GuidedRunOptions, 'vitals' | 'perils'> = {},
  ): void {
    const checks = this.selectChecks(this.checkedRuns.includesGuidedRun(runNumber))
    const result = this.diagnostics.collect(() => search.run(runNumber, { ...options, ...checks }))
    // The full check needs a plan, so a guided run never counts as checked.
    const visit = { id: `${runNumber}`, isChecked: false, paths: result.paths }
    if (result.failingRun === null)
      this.checkSharing(visit, checks, (repeated) => search.repeat(runNumber, repeated))
    this.add(batchFromGuidedRun(this.scenario, this.empty, result), result.failingRun, true)
  }

  /** Unless a run has failed, executes rough runs until one fails or a test's budget is spent. */
  runRough(firstNumber: number): void {
    while (this.failedRuns === 0) {
      const { batch } = this
      const count = countAffordableRoughRuns(this.scenario, batch, 'quick')
      if (count === 0) return
      for (let index = 0; index < count && this.failedRuns === 0; index++)
        this.runRoughRun(firstNumber + (batch.roughRuns ?? 0) + index)
    }
  }

  /** Executes and counts one rough run. */
  runRoughRun(number: number, execute = this.execute): void {
    const plan = planOf(this.scenario, formatRoughSeed(number))
    const run = this.diagnostics.collect(() => execute({ plan }))
    this.add(batchFromRoughRun(this.scenario, this.empty, run), run, true)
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

  private add(batch: Batch, run: Run | null, isGuided: boolean): void {
    if (this.unmerged.push(batch) === mergeInterval)
      this.merged.push(mergeBatches(...this.unmerged.splice(0)))
    if (run === null || batch.failed === 0) return
    this.failedRuns++
    this.hasSearchFailed ||= isGuided
    const violation = run.violations.find(
      ({ property }) => !isExpectedIn(this.scenario, run.plan, property),
    )!
    this.distinctFailures.add(run, violation, isGuided)
  }
}

function createRepetition(scenario: Scenario, plan: Plan): Repetition {
  return (options) => simulate(scenario, { plan, ...options })
}
