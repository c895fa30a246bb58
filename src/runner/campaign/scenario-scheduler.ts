import { dirname } from 'node:path'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import type { Workers } from './dispatcher.ts'
import type { ScenarioOutcome } from './parallel-campaign.ts'
import { type RunOptions, runScenarios } from './scenario-runner.ts'
import { countSeeds } from './seed-range.ts'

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
  const folders = groupByFolder(scenarios)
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

/** Groups consecutive scenarios by top-level folder, so `raft/` and `raft/bugs/` form one group. */
function groupByFolder(scenarios: readonly LoadedScenario[]): LoadedScenario[][] {
  const getTopFolder = ({ file }: LoadedScenario) => dirname(file.name).split('/')[0]
  const folders: LoadedScenario[][] = []
  for (const loaded of scenarios) {
    const last = folders.at(-1)
    if (last !== undefined && getTopFolder(last[0]!) === getTopFolder(loaded)) last.push(loaded)
    else folders.push([loaded])
  }
  return folders
}
