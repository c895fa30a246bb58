import { dirname } from 'node:path'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import type { ScenarioOutcome } from './campaign.ts'
import type { Workers } from './dispatcher.ts'
import { type RunOptions, runScenarios } from './scenario-runner.ts'
import { countOf } from './seed-range.ts'

/** Up to so many seeds, compiling a protocol is a large part of running it. */
const fewSeeds = 100
/** From so many folders for each thread on, none is likely to wait long for the last. */
const manyFolders = 4

/**
 * The outcomes of `runScenarios`, in the same order. Each thread compiles what it runs for itself; so where there are few
 * seeds of many folders, threads take whole folders, whose scenarios mostly share their code, instead of sharing the seeds.
 */
export async function* runFolders(
  scenarios: readonly LoadedScenario[],
  options: RunOptions,
): AsyncGenerator<ScenarioOutcome> {
  const { workers, seeds } = options
  const folders = byFolder(scenarios)
  const isWide =
    workers.jobs > 1 && countOf(seeds) <= fewSeeds && folders.length >= manyFolders * workers.jobs
  const idle = isWide ? workers.apart?.() : undefined
  if (idle === undefined) return yield* runScenarios(scenarios, options)

  const over = new AbortController()
  const signal = AbortSignal.any([options.signal, over.signal])
  const waiting: ((thread: Workers) => void)[] = []
  const coming = folders.map(async (folder) => {
    const thread = idle.pop() ?? (await new Promise<Workers>((resolve) => waiting.push(resolve)))
    const outcomes: ScenarioOutcome[] = []
    for await (const outcome of runScenarios(folder, { ...options, workers: thread, signal }))
      outcomes.push(outcome)
    waiting.shift()?.(thread)
    return outcomes
  })
  // What one throws is thrown when its turn has come.
  for (const outcomes of coming) outcomes.catch(() => undefined)
  try {
    for (const outcomes of coming) yield* await outcomes
  } finally {
    over.abort()
  }
}

/** Scenarios that follow each other and whose names begin with the same folder, as those of `raft/` and `raft/bugs/` do. */
function byFolder(scenarios: readonly LoadedScenario[]): LoadedScenario[][] {
  const folderOf = ({ file }: LoadedScenario) => dirname(file.name).split('/')[0]
  const folders: LoadedScenario[][] = []
  for (const loaded of scenarios) {
    const last = folders.at(-1)
    if (last !== undefined && folderOf(last[0]!) === folderOf(loaded)) last.push(loaded)
    else folders.push([loaded])
  }
  return folders
}
