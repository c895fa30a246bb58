import { setMaxListeners } from 'node:events'
import {
  type Batch,
  emptyBatch,
  type Failure,
  firstFailures,
  mergeBatches,
} from '../../explore/batch.ts'
import { CheckedRuns } from '../../explore/checked-runs.ts'
import { NoveltyEstimator } from '../../explore/coverage/novelty-estimator.ts'
import {
  countAffordableGuidedRuns,
  type SearchEffort,
} from '../../explore/guided/guided-run-budget.ts'
import type { StrategyName } from '../../explore/guided/strategy-names.ts'
import { countAffordableRoughRuns } from '../../explore/rough-run-budget.ts'
import {
  countJitterRuns,
  firstBlockLength,
  interleavesGuidedRuns,
  listStages,
} from '../../explore/stages.ts'
import { isAboutUntestedCalls } from '../../explore/systematic/call-diagnostics.ts'
import { supportsSystematicSearch } from '../../explore/systematic/systematic-search.ts'
import { showsSharedObject } from '../../simulator/simulation/isolation/shared-objects.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { runInWorker } from '../threads/thread-task.ts'
import type { DifferenceTask } from '../workers/determinism-worker.ts'
import {
  getSeedLabel,
  type RunError,
  type RunSettings,
  type WorkItem,
} from '../workers/run-worker.ts'
import { concatFindings, type Dispatcher, isPassing, type RangeFindings } from './dispatcher.ts'
import { type Generation, type SeedRange, splitByDoubling } from './generations.ts'

export interface CampaignOptions extends RunSettings {
  /**
   * `random` runs only seeds. `adversary` adds systematic runs, and guided runs, in which a search
   * picks the faults as the run proceeds.
   */
  readonly strategy: StrategyName
  /**
   * Stop once the probability that another seed adds coverage is at most this; `null` disables the
   * check.
   */
  readonly untilQuiet: number | null
  /** Record coverage for one seed in this many. By default, coverage is not recorded. */
  readonly watchEvery?: number
  /** Watchdog timeout: how long a worker may make no progress, in wall-clock ms. */
  readonly stall: number
  /** The results are stored ones of another build, whose runs this one may not reproduce. */
  readonly runsNothing?: boolean
  /** Runs the seeds even if a systematic or guided run before them has failed. */
  readonly runsAllSeeds?: boolean
  /**
   * Ends with the block of seeds in which the first run fails, unless the scenario expects a
   * violation. The seeds must start at 1.
   */
  readonly endsAtFailure?: boolean
  /** With `endsAtFailure`: scenarios that are known to fail, and get only their first block. */
  readonly failingScenarios?: ReadonlySet<string>
  /** Stops the campaign. Completed work is still reported. */
  readonly signal: AbortSignal
  /** Called with the result of each task, and each second during the systematic runs. */
  readonly progress: (increment: Batch, file: ScenarioFile, isSystematic?: true) => void
  /** Called with the first seed of each distinct failure, once no earlier seed can show it. */
  readonly onFailure?: (failure: Failure, loaded: LoadedScenario) => void
}

/** Describes a run that produced no result because it hung or was nondeterministic. */
interface RunErrorReport {
  readonly type: RunError['type']
  /** A seed number, or a guided run label such as `game 3`. */
  readonly seed: number | string
  /** The error message. */
  readonly sentence: string
}

/** The result of running one scenario. */
export interface ScenarioOutcome extends LoadedScenario {
  /** The aggregated results of all runs. */
  readonly batch: Batch
  /** The error of the lowest seed that had one. Later seeds are discarded. */
  readonly runError: RunErrorReport | null
  /** A property that took most of a run's time. */
  readonly slowProperty: string | null
  /** False if the campaign stopped before it ran all seeds or saturated its coverage. */
  readonly complete: boolean
  /** The number of seeds that `endsAtFailure` has left out, if any. */
  readonly skippedSeeds?: number
  /** Estimates how much coverage further seeds would add; `null` unless requested. */
  readonly novelty: NoveltyEstimator | null
}

/** The serializable result of one generation. */
export interface GenerationResult {
  readonly systematic?: RangeFindings | undefined
  readonly seeds: RangeFindings
  /** With the jitter and rough runs; `null` if no guided runs were requested. */
  readonly guided: RangeFindings | null
  /** Set if a systematic or guided run failed before the last seed, which ends the campaign. */
  readonly isCutShort?: true
}

/** What shards have already run of a generation. */
export interface StoredRuns {
  readonly systematic: RangeFindings | undefined
  readonly getSeeds: (block: SeedRange) => Promise<RangeFindings>
}

const PROGRESS_INTERVAL_MS = 1_000

/**
 * Runs one scenario over many seeds. Generations may execute on any worker in any order, but they
 * are added in seed order, and only then does the campaign decide which results count. The outcome
 * is therefore independent of how the work was divided.
 */
export class ParallelCampaign {
  readonly loaded: LoadedScenario
  private readonly dispatcher: Dispatcher
  private readonly options: CampaignOptions
  /** Number of seeds added so far. */
  seeds = 0
  private readonly finished = new AbortController()
  /**
   * Partial sums of decreasing size. Metrics are stored per seed, so merging every batch into one
   * total would take quadratic time.
   */
  private partialSums: Batch[] = []
  /** The identities of the failures found so far. */
  private readonly foundFailures = new Set<string>()
  /** The hang or nondeterminism that ended the campaign, if any. */
  runError: RunError | null = null
  private slowProperty: string | null = null
  /** Whether new coverage has become unlikely enough to stop (see `untilQuiet`). */
  private isSaturated = false
  private readonly novelty: NoveltyEstimator | null
  private readonly signal: AbortSignal
  private readonly endsAtFailure: boolean
  private readonly isKnownToFail: boolean
  private hasEndedAtFailure = false

  constructor(loaded: LoadedScenario, dispatcher: Dispatcher, options: CampaignOptions) {
    this.loaded = loaded
    this.dispatcher = dispatcher
    this.options = options
    this.novelty = options.untilQuiet === null ? null : new NoveltyEstimator()
    this.endsAtFailure = options.endsAtFailure === true && loaded.scenario.violates.length === 0
    this.isKnownToFail =
      this.endsAtFailure && options.failingScenarios?.has(loaded.file.name) === true
    this.signal = AbortSignal.any([options.signal, this.finished.signal])
    setMaxListeners(0, this.signal)
  }

  async run(generation: Generation, stored?: StoredRuns): Promise<GenerationResult> {
    const { scenario } = this.loaded
    if (this.isKnownToFail) {
      const [block] = splitByDoubling(generation.seeds, firstBlockLength)
      return { seeds: await this.runRange(block!), guided: null }
    }
    const isSearching = this.options.strategy === 'adversary'
    const { firstGuidedRun, isFirst = false } = generation
    const stages = listStages(scenario, this.listBlocks(generation), {
      systematic: isSearching && (isFirst || generation.systematic !== undefined),
      guided: isSearching && firstGuidedRun !== null,
    })
    let result: GenerationResult = {
      systematic: stored?.systematic,
      seeds: concatFindings(scenario, []),
      guided: null,
    }
    for (const stage of stages) {
      const { systematic, seeds, guided } = result
      if (stage.type === 'systematic')
        result = {
          ...result,
          systematic: systematic ?? (await this.runSystematic(generation)),
        }
      else if (stage.type === 'jitter')
        result = { ...result, guided: await this.runJitter(generation, result) }
      else if (stage.type === 'rough')
        result = { ...result, guided: await this.runRough(firstGuidedRun!, result) }
      else if (stage.type === 'guided')
        result = { ...result, guided: await this.runGuided(firstGuidedRun!, result, stage.effort) }
      else {
        if (listFindings(result).some(({ runError }) => runError !== null)) break
        if (!this.options.runsAllSeeds && (systematic?.batch.failed || guided?.batch.failed))
          return { ...result, isCutShort: true }
        if (this.endsAtFailure && seeds.batch.failed > 0) break
        const { block } = stage
        const findings = await (stored?.getSeeds(block) ?? this.runRange(block, false, [seeds]))
        result = { ...result, seeds: concatFindings(scenario, [seeds, findings]) }
      }
    }
    return result
  }

  /**
   * Divides a generation's seeds into blocks, each of which is followed by guided runs. Only the
   * first generation of real code has several. They grow, because workers idle at the end of each.
   */
  listBlocks({ seeds, isFirst }: Generation): SeedRange[] {
    return isFirst &&
      this.options.strategy === 'adversary' &&
      interleavesGuidedRuns(this.loaded.scenario)
      ? splitByDoubling(seeds, firstBlockLength)
      : [seeds]
  }

  /**
   * Runs a range of seeds or, if `isGuided` is set, of guided run indices. Then checks for shared
   * memory those that took a path before any other, also of the `earlier` ranges, and all of them if
   * two nodes hold one mutable object.
   */
  async runRange(
    seeds: SeedRange,
    isGuided = false,
    earlier: readonly RangeFindings[] = [],
  ): Promise<RangeFindings> {
    const { file, scenario } = this.loaded
    const workItem = this.createWorkItem(seeds, isGuided)
    const findings = await this.dispatcher.run(
      scenario,
      workItem,
      this.signal,
      (increment) => this.options.progress(increment, file),
      this.endsAtFailure && !isGuided,
    )
    if (findings.runError !== null) return findings
    const checkedRuns = new CheckedRuns(scenario)
    for (const visit of earlier.flatMap(({ firstVisits = [] }) => firstVisits))
      checkedRuns.add(visit)
    let { batch } = findings
    const repeat = async (range: SeedRange, repetition: WorkItem['repetition'] = 'check') => {
      const item = { ...workItem, seeds: range, repetition }
      const repeated = await this.dispatcher.run(scenario, item, this.signal, () => {})
      // It counts no runs, but may have diagnostics.
      batch = mergeBatches(batch, repeated.batch)
      for (const visit of repeated.firstVisits ?? []) checkedRuns.add(visit)
      return repeated.runError
    }
    let runError: RunError | null = null
    for (const visit of findings.firstVisits ?? [])
      if (checkedRuns.add(visit))
        runError ??= await repeat({ first: Number(visit.id), last: Number(visit.id) })
    const needsFullCheck = () =>
      [{ batch }, ...earlier].some((range) => showsSharedObject(range.batch.diagnostics))
    const { clearedRuns = [], ...rest } = findings
    if (batch.failed === 0 && checkedRuns.hasSharedObject)
      for (const range of omitRuns(seeds, clearedRuns))
        if (!needsFullCheck()) runError ??= await repeat(range, 'checkIfMutated')
    if (batch.failed === 0 && needsFullCheck()) runError ??= await repeat(seeds)
    return { ...rest, batch, runError, firstVisits: checkedRuns.firstVisits }
  }

  /** Returns a generation's guided runs together with its jitter runs, which count in the same way. */
  private async runJitter(
    { firstGuidedRun: first, isFirst }: Generation,
    result: GenerationResult,
  ): Promise<RangeFindings | null> {
    const { file, scenario } = this.loaded
    const { seeds, guided } = result
    const count = countJitterRuns(scenario, seeds.batch)
    if (
      !isFirst ||
      first === null ||
      count === 0 ||
      !listFindings(result).every(isPassing) ||
      this.signal.aborted
    )
      return guided
    const workItem = this.createWorkItem({ first, last: first + count - 1 }, true)
    const { runError, ...findings } = await this.dispatcher.run(
      scenario,
      { ...workItem, isJitter: true },
      this.signal,
      (increment) => this.options.progress(increment, file),
    )
    return concatFindings(scenario, [
      ...(guided ? [guided] : []),
      { ...findings, runError: runError && { ...runError, isJitter: true } },
    ])
  }

  /** Extends a generation's guided runs until one fails or the budget of its seeds is spent. */
  private async runGuided(
    firstGuidedRun: number,
    result: GenerationResult,
    effort: SearchEffort,
  ): Promise<RangeFindings> {
    const { scenario } = this.loaded
    const { seeds } = result
    let guidedResults = result.guided ?? concatFindings(scenario, [])
    while (this.maySearch({ ...result, guided: guidedResults })) {
      const { games, eventsOfGames } = guidedResults.batch
      const tally = { ...seeds.batch, games, eventsOfGames }
      const count = countAffordableGuidedRuns(scenario, tally, effort)
      if (count === 0) break
      const first = firstGuidedRun + games
      guidedResults = concatFindings(scenario, [
        guidedResults,
        await this.runRange({ first, last: first + count - 1 }, true, [seeds, guidedResults]),
      ])
    }
    return guidedResults
  }

  /** Adds rough runs to a generation's guided runs, until one fails or their budget is spent. */
  private async runRough(firstNumber: number, result: GenerationResult): Promise<RangeFindings> {
    const { file, scenario } = this.loaded
    let guided = result.guided!
    while (this.maySearch({ ...result, guided })) {
      const tally = mergeBatches(result.seeds.batch, guided.batch)
      const count = countAffordableRoughRuns(scenario, tally, 'full')
      if (count === 0) break
      const first = firstNumber + (tally.roughRuns ?? 0)
      const { runError, ...findings } = await this.dispatcher.run(
        scenario,
        { ...this.createWorkItem({ first, last: first + count - 1 }, true), isRough: true },
        this.signal,
        (increment) => this.options.progress(increment, file),
      )
      guided = concatFindings(scenario, [
        guided,
        { ...findings, runError: runError && { ...runError, isRough: true } },
      ])
    }
    return guided
  }

  private maySearch(result: GenerationResult): boolean {
    return (
      listFindings(result).every(isPassing) && this.foundFailures.size === 0 && !this.signal.aborted
    )
  }

  /**
   * Adds the next generation and returns the part that counts. Guided runs are discarded once any
   * property has failed.
   */
  add(result: GenerationResult): Batch {
    const { seeds, isCutShort } = result
    // A discovery is the coverage of one run.
    for (const discovery of seeds.discoveries) this.novelty?.add(discovery)
    const isComplete = seeds.runError === null && !isCutShort && !this.signal.aborted
    this.isSaturated =
      isComplete &&
      this.novelty !== null &&
      this.novelty.nextRunProbability <= this.options.untilQuiet!
    const counted = this.foundFailures.size > 0 ? [seeds] : listFindings(result)
    const findings = concatFindings(this.loaded.scenario, counted)
    const { batch } = findings
    this.runError = findings.runError
    this.slowProperty ??= findings.slowProperty ?? null
    this.seeds += batch.seeds
    // Continued systematic runs say which calls are still untested.
    if (batch.callCoverage) this.partialSums = this.partialSums.map(withoutUntestedCalls)
    this.partialSums.push(batch)
    while (
      this.partialSums.length > 1 &&
      2 * this.partialSums.at(-1)!.seeds >= this.partialSums.at(-2)!.seeds
    )
      this.partialSums.push(mergeBatches(...this.partialSums.splice(-2)))
    for (const failure of firstFailures(batch)) {
      if (!this.foundFailures.has(identifyFailure(failure)))
        this.options.onFailure?.(failure, this.loaded)
      this.foundFailures.add(identifyFailure(failure))
    }
    this.hasEndedAtFailure =
      isComplete && this.endsAtFailure && (batch.failed > 0 || this.isKnownToFail)
    if (this.isSaturated || this.hasEndedAtFailure || isCutShort || this.runError !== null)
      this.finished.abort()
    return batch
  }

  /** @param requestedSeeds the number of seeds at which the campaign is complete */
  async outcome(requestedSeeds: number): Promise<ScenarioOutcome> {
    const skippedSeeds = this.hasEndedAtFailure ? requestedSeeds - this.seeds : 0
    return {
      ...this.loaded,
      batch: mergeBatches(emptyBatch(this.loaded.scenario), ...this.partialSums),
      slowProperty: this.slowProperty,
      runError:
        this.runError === null
          ? null
          : await describeRunError(this.runError, this.loaded, this.options),
      complete: this.isSaturated || this.seeds >= requestedSeeds,
      ...(skippedSeeds > 0 && { skippedSeeds }),
      novelty: this.novelty,
    }
  }

  /** True once further generations would be discarded. */
  get isFinished(): boolean {
    return this.finished.signal.aborted
  }

  private createWorkItem(seeds: SeedRange, isGuided: boolean): WorkItem {
    const { file, scenario } = this.loaded
    const { until, checkDeterminism, stall, watchEvery = 0 } = this.options
    return {
      ...{ file, seeds, isGuided, checkDeterminism, stall, nodes: Object.keys(scenario.nodes) },
      firstSeed: seeds.first,
      watchEvery: this.novelty === null ? watchEvery : 1,
      ...(until !== undefined && { until }),
    }
  }

  /** The systematic runs are one task, because each chooses its faults from earlier ones. */
  async runSystematic({ seeds, systematic }: Generation): Promise<RangeFindings | undefined> {
    const { file, scenario } = this.loaded
    const { progress, strategy } = this.options
    if (systematic === undefined || strategy !== 'adversary') return undefined
    const first = systematic.resumeFrom?.number ?? seeds.first
    if (!supportsSystematicSearch(scenario, first)) return undefined
    const workItem = { ...this.createWorkItem({ first, last: first }, true), systematic }
    const ticker = setInterval(() => progress(mergeBatches(), file, true), PROGRESS_INTERVAL_MS)
    const { runError, ...findings } = await this.dispatcher
      .run(scenario, workItem, this.signal, (increment) => progress(increment, file))
      .finally(() => clearInterval(ticker))
    return { ...findings, runError: runError && { ...runError, isSystematic: true } }
  }
}

function listFindings({ systematic, seeds, guided }: GenerationResult): RangeFindings[] {
  return [systematic, seeds, guided].flatMap((findings) => findings ?? [])
}

function withoutUntestedCalls({ diagnostics = [], ...batch }: Batch): Batch {
  return { ...batch, diagnostics: diagnostics.filter((found) => !isAboutUntestedCalls(found)) }
}

async function describeRunError(
  runError: RunError,
  { file, scenario }: LoadedScenario,
  { stall, runsNothing }: CampaignOptions,
): Promise<RunErrorReport> {
  const { type } = runError
  const seed = getSeedLabel(runError)
  if (type === 'stuck') return { type, seed, sentence: runError.sentence }
  if (runsNothing) return { type, seed, sentence: 'two runs of it differed.' }
  const sentence = await runInWorker<DifferenceTask, never, string>(
    'determinism-worker',
    { file, plan: runError.plan },
    { stall, nodes: Object.keys(scenario.nodes) },
  )
  return { type, seed, sentence }
}

/** Returns what is left of a range without some of its runs, given in ascending order. */
function omitRuns(range: SeedRange, omitted: readonly number[]): SeedRange[] {
  return [range.first - 1, ...omitted]
    .map((run, index) => ({ first: run + 1, last: (omitted[index] ?? range.last + 1) - 1 }))
    .filter(({ first, last }) => first <= last)
}
