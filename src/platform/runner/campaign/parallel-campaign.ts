import { setMaxListeners } from 'node:events'
import {
  addTallies,
  type Batch,
  emptyBatch,
  type Failure,
  firstFailures,
  mergeBatches,
} from '../../../search/campaign/batch.ts'
import { searchPolicies } from '../../../search/campaign/searches.ts'
import {
  type CampaignSchedule,
  countSeedsBeforeTurns,
  describeOmissions,
  estimateProgress,
  firstBlockLength,
  listWork,
  mayEndAtFailure,
  type SearchWork,
  scheduleCampaign,
} from '../../../search/campaign/stages.ts'
import { NoveltyEstimator } from '../../../search/coverage/novelty-estimator.ts'
import type { StrategyName } from '../../../search/guided/strategy-names.ts'
import { hasRealCode } from '../../../search/runs/base-plan.ts'
import { CheckedRuns } from '../../../search/runs/checked-runs.ts'
import { type SearchStage, searchStages } from '../../../search/runs/run-kinds.ts'
import { isAboutUntestedCalls } from '../../../search/systematic/call-diagnostics.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { showsSharedObject } from '../../../simulator/simulation/isolation/shared-objects.ts'
import { identifyFailure } from '../../../simulator/simulation/properties/failure-identity.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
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
import {
  countSeeds,
  type Generation,
  type SeedRange,
  splitByDoubling,
  splitIntoGenerations,
} from './generations.ts'

export interface CampaignOptions extends RunSettings {
  /** `random` runs only seeds, and `adversary` adds the searches. */
  readonly strategy: StrategyName
  /**
   * Stop once the probability that another seed adds coverage is at most this; `null` disables the
   * check.
   */
  readonly untilQuiet: number | null
  /** Record coverage for one seed in this many. By default, coverage is not recorded. */
  readonly watchEvery?: number
  /** Watchdog timeout: how long a worker may make no progress, in ms. */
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
  readonly progress: (increment: Batch, file: ScenarioFile, step: ProgressStep) => void
  /** Called with the first seed of each distinct failure, once no earlier seed can show it. */
  readonly onFailure?: (failure: Failure, loaded: LoadedScenario) => void
}

interface ProgressStep {
  /** The work done since the last call, in seeds with their share of the searches. */
  readonly advance: number
  /** Set while the systematic runs are in progress, whose results come only at their end. */
  readonly isSystematic?: true
}

type TaskListener = (increment: Batch) => void

/** Describes a run that produced no result because it hung or was nondeterministic. */
interface RunErrorReport {
  readonly type: RunError['type']
  /** A seed number, or a guided run label such as `game 3`. */
  readonly seed: number | string
  readonly message: string
}

/** The result of running one scenario. */
export interface ScenarioOutcome extends LoadedScenario {
  /** The aggregated results of all runs. */
  readonly batch: Batch
  /** The error of the lowest seed that had one. Later seeds are discarded. */
  readonly runError: RunErrorReport | null
  /** A property that took most of a run's time. */
  readonly slowProperty: string | null
  /** The first run in which the nodes printed something. */
  readonly printingPlan?: Plan | undefined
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
  /** With the runs of all searches but the systematic stage; `null` if none were requested. */
  readonly guided: RangeFindings | null
  /** Set if a search failed before the last seed, as it would even if all seeds were requested. */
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
  private printingPlan: Plan | undefined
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
    this.endsAtFailure = options.endsAtFailure === true && mayEndAtFailure(loaded.scenario)
    this.isKnownToFail =
      this.endsAtFailure && options.failingScenarios?.has(loaded.file.name) === true
    this.signal = AbortSignal.any([options.signal, this.finished.signal])
    setMaxListeners(0, this.signal)
  }

  async run(generation: Generation, stored?: StoredRuns): Promise<GenerationResult> {
    const { file, scenario } = this.loaded
    const schedule = this.schedule(generation)
    let reported = addTallies()
    let fractionDone = 0
    const report = (increment: Batch, fraction: number) => {
      const advance = (fraction - fractionDone) * schedule.seedCount
      fractionDone = fraction
      this.options.progress(increment, file, { advance })
    }
    const onTask = (increment: Batch) => {
      reported = addTallies(reported, increment)
      report(increment, estimateProgress(schedule, reported))
    }
    let result: GenerationResult = {
      systematic: stored?.systematic,
      seeds: concatFindings(scenario, []),
      guided: schedule.offered.includes('guided') ? concatFindings(scenario, []) : null,
    }
    const getTally = () => addTallies(...listFindings(result).map(({ batch }) => batch))
    for (const work of listWork(schedule, this.listBlocks(generation), getTally)) {
      const { systematic, seeds } = result
      if (work.kind === 'seed') {
        const findings = await (stored?.getSeeds(work.seeds) ??
          this.runRange(work.seeds, 'seed', [seeds], onTask))
        result = { ...result, seeds: concatFindings(scenario, [seeds, findings]) }
      } else if (work.kind === 'systematic')
        result = {
          ...result,
          systematic: systematic ?? (await this.runSystematic(generation, onTask)),
        }
      else if (this.foundFailures.size === 0)
        result = { ...result, guided: await this.runSearch(work, result, onTask) }
      if (this.signal.aborted || listFindings(result).some(({ runError }) => runError))
        return result
    }
    report(mergeBatches(), 1)
    // Real code has guided runs between its seeds in every campaign.
    const isCutShort =
      result.seeds.batch.seeds < schedule.seedCount &&
      (result.systematic?.batch.failed || (hasRealCode(scenario) && result.guided?.batch.failed))
    return isCutShort ? { ...result, isCutShort: true } : result
  }

  schedule({ seeds, firstGuidedRun, isFirst = false, systematic }: Generation): CampaignSchedule {
    const { endsAtFailure, options } = this
    const isSearching = options.strategy === 'adversary' && !this.isKnownToFail
    const isOffered = (kind: SearchStage) => {
      if (kind === 'systematic') return systematic !== undefined
      return searchPolicies[kind].isAimed ? firstGuidedRun !== null : isFirst
    }
    const turns = endsAtFailure ? 'all' : 'real-code'
    return scheduleCampaign(this.loaded.scenario, {
      offered: searchStages.filter((kind) => isSearching && isOffered(kind)),
      seedCount: countSeeds(seeds),
      firstNumber: firstGuidedRun ?? 0,
      systematicNumber: systematic?.resumeFrom?.number ?? seeds.first,
      withOneSeed: isFirst ? 'none' : 'all',
      effort: 'full',
      turns: isFirst ? turns : 'none',
      endsAtFailure,
      runsAllSeeds: options.runsAllSeeds,
    })
  }

  /**
   * Divides a generation's seeds into blocks, if searches have turns between them. The blocks grow,
   * because workers idle at the end of each.
   */
  listBlocks(generation: Generation): SeedRange[] {
    return this.isKnownToFail
      ? splitByDoubling(generation.seeds, firstBlockLength).slice(0, 1)
      : splitByDoubling(generation.seeds, countSeedsBeforeTurns(this.schedule(generation)))
  }

  /**
   * Runs a range of seeds or of guided runs. Then checks for shared memory those that took a path
   * before any other, also of the `earlier` ranges, and all of them if two nodes hold one mutable
   * object.
   * @param earlier For seeds, the blocks of their generation so far.
   */
  async runRange(
    seeds: SeedRange,
    kind: 'seed' | 'guided' = 'seed',
    earlier: readonly RangeFindings[] = [],
    onTask: TaskListener = this.reportTask,
  ): Promise<RangeFindings> {
    const { scenario } = this.loaded
    const isOfSeeds = kind === 'seed'
    const firstSeed = seeds.first - (isOfSeeds ? sumBy(earlier, ({ batch }) => batch.seeds) : 0)
    const workItem = { ...this.createWorkItem(seeds, kind), firstSeed }
    const findings = await this.dispatcher.run(
      scenario,
      workItem,
      this.signal,
      onTask,
      this.endsAtFailure && isOfSeeds,
    )
    if (findings.runError !== null) return findings
    const checkedRuns = new CheckedRuns(scenario)
    for (const visit of earlier.flatMap(({ firstVisits = [] }) => firstVisits))
      checkedRuns.add(visit)
    // A check that this block first calls for also applies to the blocks before it.
    const withEarlier = { first: firstSeed, last: seeds.last }
    const toFilter = checkedRuns.hasSharedObject ? seeds : withEarlier
    const hadFullCheck = earlier.some(({ batch }) => showsSharedObject(batch.diagnostics))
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
        runError ??= await repeat(
          { first: Number(visit.id), last: Number(visit.id) },
          visit.repetition,
        )
    const needsFullCheck = () => hadFullCheck || showsSharedObject(batch.diagnostics)
    const { clearedRuns = [], ...rest } = findings
    if (batch.failed === 0 && checkedRuns.hasSharedObject)
      for (const range of omitRuns(toFilter, clearedRuns))
        if (!needsFullCheck()) runError ??= await repeat(range, 'checkIfMutated')
    if (batch.failed === 0 && needsFullCheck())
      runError ??= await repeat(hadFullCheck ? seeds : withEarlier)
    return { ...rest, batch, runError, firstVisits: checkedRuns.firstVisits }
  }

  /** Returns a generation's `guided` findings with one more batch. */
  private async runSearch(
    { kind, ...range }: SearchWork,
    { seeds, guided }: GenerationResult,
    onTask: TaskListener,
  ): Promise<RangeFindings> {
    const { scenario } = this.loaded
    const earlier = guided ? [guided] : []
    const findings = await (kind === 'guided'
      ? this.runRange(range, kind, [seeds, ...earlier], onTask)
      : this.dispatcher.run(scenario, this.createWorkItem(range, kind), this.signal, onTask))
    return concatFindings(scenario, [...earlier, findings])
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
    this.printingPlan ??= findings.printingPlan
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
    const batch = mergeBatches(emptyBatch(this.loaded.scenario), ...this.partialSums)
    return {
      ...this.loaded,
      batch: {
        ...batch,
        diagnostics: [...batch.diagnostics!, ...this.describeOmissions(batch, requestedSeeds)],
      },
      slowProperty: this.slowProperty,
      printingPlan: this.printingPlan,
      runError:
        this.runError === null
          ? null
          : await describeRunError(this.runError, this.loaded, this.options),
      complete: this.isSaturated || this.seeds >= requestedSeeds,
      ...(skippedSeeds > 0 && { skippedSeeds }),
      novelty: this.novelty,
    }
  }

  private describeOmissions(batch: Batch, seedCount: number): Diagnostic[] {
    const [first] = splitIntoGenerations({ first: 1, last: seedCount })
    return first && isPassing({ batch, runError: this.runError })
      ? describeOmissions(this.schedule(first), batch)
      : []
  }

  /** True once further generations would be discarded. */
  get isFinished(): boolean {
    return this.finished.signal.aborted
  }

  private createWorkItem(seeds: SeedRange, kind: WorkItem['kind']): WorkItem {
    const { file, scenario } = this.loaded
    const { until, checkDeterminism, stall, watchEvery = 0 } = this.options
    return {
      ...{ file, seeds, kind, checkDeterminism, stall, nodes: Object.keys(scenario.nodes) },
      firstSeed: seeds.first,
      watchEvery: this.novelty === null ? watchEvery : 1,
      ...(until !== undefined && { until }),
    }
  }

  /** The systematic runs are one task, because each chooses its faults from earlier ones. */
  async runSystematic(
    generation: Generation,
    onTask: TaskListener = this.reportTask,
  ): Promise<RangeFindings | undefined> {
    const { file, scenario } = this.loaded
    const { searches, systematicNumber } = this.schedule(generation)
    if (!searches.includes('systematic')) return undefined
    const range = { first: systematicNumber!, last: systematicNumber! }
    const workItem = {
      ...this.createWorkItem(range, 'systematic'),
      systematic: generation.systematic!,
    }
    const tick = () =>
      this.options.progress(mergeBatches(), file, { advance: 0, isSystematic: true })
    const ticker = setInterval(tick, PROGRESS_INTERVAL_MS)
    return await this.dispatcher
      .run(scenario, workItem, this.signal, onTask)
      .finally(() => clearInterval(ticker))
  }

  /** Reports a task that is no part of a generation's estimate. */
  private readonly reportTask: TaskListener = (increment) =>
    this.options.progress(increment, this.loaded.file, { advance: 0 })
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
  if (type === 'stuck') return { type, seed, message: runError.message }
  if (runsNothing) return { type, seed, message: 'two runs of it differed.' }
  const message = await runInWorker<DifferenceTask, never, string>(
    'determinism-worker',
    { file, plan: runError.plan },
    { stall, nodes: Object.keys(scenario.nodes) },
  )
  return { type, seed, message }
}

/** Returns what is left of a range without some of its runs, given in ascending order. */
function omitRuns(range: SeedRange, omitted: readonly number[]): SeedRange[] {
  return [range.first - 1, ...omitted]
    .map((run, index) => ({ first: run + 1, last: (omitted[index] ?? range.last + 1) - 1 }))
    .filter(({ first, last }) => first <= last)
}
