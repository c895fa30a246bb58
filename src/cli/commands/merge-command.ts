import { readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { isFile, isFolder } from '../../corpus/project.ts'
import { UsageError } from '../../kernel/errors.ts'
import { Campaign, type Harvest, type ScenarioOutcome } from '../../runner/campaign/campaign.ts'
import { Dispatcher, inSequence, type RangeFindings } from '../../runner/campaign/dispatcher.ts'
import { RunWorkers } from '../../runner/campaign/seed-pool.ts'
import { countOf } from '../../runner/campaign/seed-range.ts'
import { filesWith } from '../../runner/distributed/code-version.ts'
import { readParts, sliceKey } from '../../runner/distributed/shard-file.ts'
import { type DealtGeneration, dealt } from '../../runner/distributed/shards.ts'
import { findScenarioFiles, projectFiles } from '../../runner/loader/scenario-files.ts'
import type { ExitCode } from '../exit-codes.ts'
import { parseOptionalJobs } from '../options/jobs.ts'
import { loadedOf } from '../options/scenario-arguments.ts'
import { type ReportingOptions, RunSession } from './run/run-session.ts'

export interface MergeCommandOptions extends ReportingOptions {
  readonly jobs?: string
}

/** `lightcone merge`: the run that the shards were parts of, with their findings in the place of running its seeds. */
export async function mergeCommand(
  given: readonly string[],
  options: MergeCommandOptions,
): Promise<ExitCode> {
  const { run, harvests } = await readParts(given.flatMap(partFiles))
  const session = new RunSession({ ...options, ...(run.strict && { strict: true }) })
  const workers = new RunWorkers(parseOptionalJobs(options.jobs), run.seeds)
  const own = projectFiles()
  const files = await filesWith(run, (name) => [
    ...own.filter((file) => file.name === name),
    ...findScenarioFiles([name]),
  ])
  const scenarios = await loadedOf(files.map((file) => ({ ...file, isNamed: true })))
  const division = { ...run, scenarios: scenarios.length }
  const { signal, stall } = session
  const dispatcher = new Dispatcher(workers)
  const progress = session.progress({ runs: scenarios.length * countOf(run.seeds) })
  async function* outcomes(): AsyncGenerator<ScenarioOutcome> {
    for (const [scenario, loaded] of scenarios.entries()) {
      if (signal.aborted) return
      const campaign = new Campaign(loaded, dispatcher, { ...run, signal, stall, progress, untilQuiet: null })
      for (const generation of dealt(division, scenario)) {
        if (campaign.isOver || signal.aborted) break
        const harvest = await gathered(campaign, generation, (first) =>
          harvests.get(sliceKey(scenario, first)),
        )
        campaign.add(harvest)
        progress(harvest.seeds.batch, loaded.file)
      }
      yield await campaign.outcome(countOf(run.seeds))
    }
  }
  try {
    await session.begin(scenarios)
    return await session.conclude(outcomes(), division)
  } finally {
    await workers.end()
  }
}

/** A generation out of its slices; its games are played here if it had several. */
async function gathered(
  campaign: Campaign,
  generation: DealtGeneration,
  written: (first: number) => Harvest | undefined,
): Promise<Harvest> {
  const found: RangeFindings[] = []
  // A shard has left seeds out if it got stuck in a game, which does not count where an earlier seed of another has failed.
  for (const { seeds } of generation.slices)
    found.push(written(seeds.first)?.seeds ?? (await campaign.runRange(seeds)))
  const seeds = inSequence(campaign.loaded.scenario, found)
  return { seeds, games: written(generation.seeds.first)?.games ?? (await campaign.play(generation, seeds)) }
}

function partFiles(path: string): string[] {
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

/** Expands `*` in a file name, which the shells of Windows leave to the program. */
function expandPattern(path: string): string[] {
  const folder = dirname(path)
  if (!path.includes('*') || isFile(path) || !isFolder(folder)) return [path]
  const source = basename(path)
    .replace(/[^\w*]/g, '\\$&')
    .replaceAll('*', '.*')
  const pattern = new RegExp(`^${source}$`)
  const names = readdirSync(folder).filter((name) => pattern.test(name))
  if (names.length === 0) throw new UsageError(`No file matches '${path}'; run --shard writes the parts.`)
  return names
    .sort()
    .flatMap((name) => (isFile(join(folder, name)) ? join(folder, name) : partFiles(join(folder, name))))
}
