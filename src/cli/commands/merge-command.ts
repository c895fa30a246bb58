import { readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { isFile, isFolder } from '../../corpus/project.ts'
import { concatFindings, Dispatcher, type RangeFindings } from '../../runner/campaign/dispatcher.ts'
import { LocalWorkers } from '../../runner/campaign/local-workers.ts'
import {
  type GenerationResult,
  ParallelCampaign,
  type ScenarioOutcome,
} from '../../runner/campaign/parallel-campaign.ts'
import { countSeeds } from '../../runner/campaign/seed-range.ts'
import { findMatchingFiles } from '../../runner/distributed/code-version.ts'
import { readShardResults, sliceKey } from '../../runner/distributed/shard-file.ts'
import { type AssignedGeneration, assignGenerations } from '../../runner/distributed/shards.ts'
import { findScenarioFiles, listProjectFiles } from '../../runner/loader/scenario-files.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { ExitCode } from '../exit-codes.ts'
import { parseOptionalJobs } from '../options/jobs.ts'
import { loadFoundFiles } from '../options/scenario-arguments.ts'
import { type ReportingOptions, RunSession } from './run/run-session.ts'

export interface MergeCommandOptions extends ReportingOptions {
  readonly jobs?: string
}

/**
 * `lightcone merge`: reports a sharded run as if one machine had run it, using the shards' result
 * files ("parts").
 */
export async function mergeCommand(
  args: readonly string[],
  options: MergeCommandOptions,
): Promise<ExitCode> {
  // `run` holds the options and code version that all the shards ran with.
  const { run, results } = await readShardResults(args.flatMap(findResultFiles))
  const session = new RunSession({ ...options, ...(run.strict && { strict: true }) })
  const workers = new LocalWorkers(parseOptionalJobs(options.jobs), run.seeds)
  const localFiles = listProjectFiles()
  const files = await findMatchingFiles(run, (name) => [
    ...localFiles.filter((file) => file.name === name),
    ...findScenarioFiles([name]),
  ])
  const scenarios = await loadFoundFiles(files.map((file) => ({ ...file, isNamed: true })))
  const shardingPlan = { ...run, scenarios: scenarios.length }
  // `stall` is the watchdog timeout in ms.
  const { signal, stall } = session
  const dispatcher = new Dispatcher(workers)
  const progress = session.createProgressReporter({
    runs: scenarios.length * countSeeds(run.seeds),
  })
  async function* outcomes(): AsyncGenerator<ScenarioOutcome> {
    for (const [scenarioIndex, loaded] of scenarios.entries()) {
      if (signal.aborted) return
      const campaign = new ParallelCampaign(loaded, dispatcher, {
        ...run,
        signal,
        stall,
        progress,
        // Do not stop early when coverage saturates.
        untilQuiet: null,
      })
      for (const generation of assignGenerations(shardingPlan, scenarioIndex)) {
        if (campaign.isFinished || signal.aborted) break
        const result = await assembleGeneration(campaign, generation, (firstSeed) =>
          results.get(sliceKey(scenarioIndex, firstSeed)),
        )
        campaign.add(result)
        progress(result.seeds.batch, loaded.file)
      }
      yield await campaign.outcome(countSeeds(run.seeds))
    }
  }
  try {
    await session.begin(scenarios)
    return await session.conclude(outcomes(), shardingPlan)
  } finally {
    await workers.end()
  }
}

/**
 * Combines the shards' slices of a generation: a range of seeds, followed by guided runs
 * (`games`). If the generation was split across shards, its guided runs are executed here.
 */
async function assembleGeneration(
  campaign: ParallelCampaign,
  generation: AssignedGeneration,
  getShardResult: (firstSeed: number) => GenerationResult | undefined,
): Promise<GenerationResult> {
  const sliceFindings: RangeFindings[] = []
  // A shard stops early if a guided run hangs, but that run is discarded if another shard has an
  // earlier failure. Run the missing seeds here.
  for (const { seeds } of generation.slices)
    sliceFindings.push(getShardResult(seeds.first)?.seeds ?? (await campaign.runRange(seeds)))
  const seeds = concatFindings(campaign.loaded.scenario, sliceFindings)
  return {
    seeds,
    games:
      getShardResult(generation.seeds.first)?.games ??
      (await campaign.runGuided(generation, seeds)),
  }
}

function findResultFiles(path: string): string[] {
  if (!isFolder(path)) return expandPattern(path)
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' }).filter((name) =>
    /^part.*\.jsonl$/.test(basename(name)),
  )
  if (names.length === 0)
    throw new UsageError(
      `Expected files such as part-1.jsonl in the folder '${path}', got none; run --shard writes them.`,
    )
  return names.sort().map((name) => join(path, name))
}

/** Expands `*` in a file name, because Windows shells do not. */
function expandPattern(path: string): string[] {
  const folder = dirname(path)
  if (!path.includes('*') || isFile(path) || !isFolder(folder)) return [path]
  const source = basename(path)
    .replace(/[^\w*]/g, '\\$&')
    .replaceAll('*', '.*')
  const pattern = new RegExp(`^${source}$`)
  const names = readdirSync(folder).filter((name) => pattern.test(name))
  if (names.length === 0)
    throw new UsageError(`No file matches '${path}'; run --shard writes the parts.`)
  return names
    .sort()
    .flatMap((name) =>
      isFile(join(folder, name)) ? join(folder, name) : findResultFiles(join(folder, name)),
    )
}
