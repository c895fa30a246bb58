import { dirname } from 'node:path'
import { groupAdjacent } from '../../../simulator/data/collections.ts'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { Dispatcher, type Workers } from './dispatcher.ts'
import {
  countSeeds,
  type Generation,
  SEEDS_PER_GENERATION,
  type SeedRange,
  splitIntoGenerations,
} from './generations.ts'
import {
  type CampaignOptions,
  type GenerationResult,
  ParallelCampaign,
  type ScenarioOutcome,
} from './parallel-campaign.ts'

interface RunOptions extends CampaignOptions {
  readonly workers: Workers
  readonly seeds: SeedRange
}

/**
 * A generation (a range of seeds, followed by guided runs) and the campaign that
 * accumulates its scenario's results.
 */
export interface ScheduledGeneration {
  readonly campaign: ParallelCampaign
  readonly generation: Generation
}

/**
 * The generation size with `--until-quiet` (`untilQuiet`), which stops once new coverage is
 * unlikely. That is checked after each generation.
 */
const SEEDS_PER_SATURATION_CHECK = 100

/** Runs each scenario over the seeds and yields the outcomes in order. */
export async function* runScenarios(
  scenarios: readonly LoadedScenario[],
  options: RunOptions,
): AsyncGenerator<ScenarioOutcome> {
  const { seeds, signal, untilQuiet } = options
  const dispatcher = new Dispatcher(options.workers)
  function* generations(): Generator<ScheduledGeneration> {
    for (const loaded of scenarios) {
      const campaign = new ParallelCampaign(loaded, dispatcher, options)
      for (const generation of splitIntoGenerations(
        seeds,
        untilQuiet === null ? SEEDS_PER_GENERATION : SEEDS_PER_SATURATION_CHECK,
      )) {
        if (campaign.isFinished) break
        yield { campaign, generation }
      }
    }
  }
  let unfinished: ParallelCampaign | null = null
  for await (const { campaign, generation, result } of runGenerations(
    generations(),
    dispatcher,
    signal,
  )) {
    campaign.add(result)
    unfinished = campaign.isFinished || generation.seeds.last === seeds.last ? null : campaign
    if (unfinished === null) yield await campaign.outcome(countSeeds(seeds))
  }
  if (unfinished !== null) yield await unfinished.outcome(countSeeds(seeds))
}

/**
 * Yields results in order, skipping those of finished campaigns. Later generations start early if
 * workers are idle.
 */
export async function* runGenerations(
  generations: Iterator<ScheduledGeneration>,
  dispatcher: Dispatcher,
  signal: AbortSignal,
): AsyncGenerator<ScheduledGeneration & { readonly result: GenerationResult }> {
  const running: (ScheduledGeneration & { readonly pending: Promise<GenerationResult> })[] = []
  let hasMore = true
  while (hasMore || running.length > 0) {
    const [oldest] = running
    const canStart = hasMore && running.length < dispatcher.workers.maxGenerationsAhead
    const result =
      oldest &&
      (await Promise.race([oldest.pending, ...(canStart ? [dispatcher.waitForCapacity()] : [])]))
    if (oldest && result) {
      running.shift()
      if (!oldest.campaign.isFinished) yield { ...oldest, result }
      continue
    }
    const next = generations.next()
    if (next.done || signal.aborted) hasMore = false
    else {
      const pending = next.value.campaign.run(next.value.generation)
      // Avoid an unhandled rejection. The error is rethrown when this generation is awaited.
      pending.catch(() => undefined)
      running.push({ ...next.value, pending })
    }
  }
}

/** Up to this many seeds, JIT compilation is a large part of a protocol's run time. */
const MAX_SEEDS_FOR_FOLDER_MODE = 100
/** With this many folders per thread, no thread is likely to idle for long at the end. */
const MIN_FOLDERS_PER_THREAD = 4

/**
 * Yields the same outcomes as `runScenarios`, in the same order. Each thread JIT-compiles its own
 * code, and scenarios in one folder share most of theirs. So with few seeds and many folders, the
 * work is divided by folder instead of by seed.
 */
export async function* runFolders(
  scenarios: readonly LoadedScenario[],
  options: RunOptions,
): AsyncGenerator<ScenarioOutcome> {
  const { workers, seeds } = options
  // Only the top-level folder counts, so `raft/` and `raft/bugs/` form one group.
  const folders = [...groupAdjacent(scenarios, ({ file }) => dirname(file.name).split('/')[0])]
  const splitByFolder =
    workers.jobs > 1 &&
    countSeeds(seeds) <= MAX_SEEDS_FOR_FOLDER_MODE &&
    folders.length >= MIN_FOLDERS_PER_THREAD * workers.jobs
  const idle = splitByFolder ? workers.splitIntoSingleWorkers?.() : undefined
  if (idle === undefined) return yield* runScenarios(scenarios, options)

  const finished = new AbortController()
  const signal = AbortSignal.any([options.signal, finished.signal])
  const waiting: ((thread: Workers) => void)[] = []
  const pending = folders.map(async (folder) => {
    const thread = idle.pop() ?? (await new Promise<Workers>((resolve) => waiting.push(resolve)))
    const outcomes: ScenarioOutcome[] = []
    for await (const outcome of runScenarios(folder, { ...options, workers: thread, signal }))
      outcomes.push(outcome)
    waiting.shift()?.(thread)
    return outcomes
  })
  // Avoid unhandled rejections. Errors are rethrown in order below.
  for (const outcomes of pending) outcomes.catch(() => undefined)
  try {
    for (const outcomes of pending) yield* await outcomes
  } finally {
    finished.abort()
  }
}
