import { readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { isFile, isFolder } from '../../../platform/corpus/project.ts'
import {
  concatFindings,
  Dispatcher,
  isPassing,
  type RangeFindings,
} from '../../../platform/runner/campaign/dispatcher.ts'
import { clipRanges, countSeeds } from '../../../platform/runner/campaign/generations.ts'
import { LocalWorkers } from '../../../platform/runner/campaign/local-workers.ts'
import {
  type GenerationResult,
  ParallelCampaign,
  type ScenarioOutcome,
} from '../../../platform/runner/campaign/parallel-campaign.ts'
import {
  findMatchingFiles,
  isEarlierBuild,
} from '../../../platform/runner/distributed/code-version.ts'
import { readShardResults, sliceKey } from '../../../platform/runner/distributed/shard-file.ts'
import {
  type AssignedGeneration,
  assignGenerations,
  mergeSystematicRuns,
} from '../../../platform/runner/distributed/shards.ts'
import {
  findScenarioFiles,
  listProjectFiles,
} from '../../../platform/runner/loader/scenario-files.ts'
import type { LoadedScenario } from '../../../platform/runner/loader/scenario-loader.ts'
import { listSeeds } from '../../../search/campaign/campaign.ts'
import { countFinalRuns } from '../../../search/campaign/stages.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import type { ExitCode } from '../exit-codes.ts'
import { parseOptionalJobs } from '../options/jobs.ts'
import { loadFoundFiles } from '../options/scenario-arguments.ts'
import { type ReportingOptions, RunSession } from './run/run-session.ts'

interface MergeCommandOptions extends ReportingOptions {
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
  const { run, results } = await readShardResults(args.flatMap(findResultFiles))
  const runsNothing = isEarlierBuild(run)
  if (runsNothing && (options.report ?? options.export) !== undefined)
    throw new UsageError(
      `--report and --export repeat a run, but these parts are from lightcone ${run.engine}; merge them with that release, or leave the option out.`,
    )
  const session = new RunSession({
    ...options,
    ...(run.strict && { strict: true }),
    ...(runsNothing && { runsNothing, corpus: false }),
  })
  const workers = new LocalWorkers(parseOptionalJobs(options.jobs), run.seeds)
  const localFiles = listProjectFiles()
  const findCandidates = (name: string) => [
    ...localFiles.filter((file) => file.name === name),
    ...findScenarioFiles([name]),
  ]
  const files = await findMatchingFiles(run, findCandidates, !runsNothing)
  const scenarios = await loadFoundFiles(files.map((file) => ({ ...file, isNamed: true })))
  if (runsNothing)
    session.warn(`These are the results of lightcone ${run.engine}; nothing is run for them.`)
  const shardingPlan = { ...run, scenarios: scenarios.length }
  const { signal, stall } = session
  const dispatcher = new Dispatcher(workers)
  const progress = session.createProgressReporter({
    runs: scenarios.length * countSeeds(run.seeds),
  })
  async function* outcomes(): AsyncGenerator<ScenarioOutcome> {
    for (const [scenarioIndex, current] of scenarios.entries()) {
      if (signal.aborted) return
      const getSlice = (firstSeed: number) => results.get(sliceKey(scenarioIndex, firstSeed))
      const loaded = runsNothing
        ? withStoredProperties(current, getSlice(run.seeds.first))
        : current
      const campaign = new ParallelCampaign(loaded, dispatcher, {
        ...run,
        signal,
        stall,
        // The shards have done most of the work, so only whole generations count.
        progress: (increment, file, step) => progress(increment, file, { ...step, advance: 0 }),
        runsNothing,
        // Do not stop early when coverage saturates.
        untilQuiet: null,
      })
      const faultShards = [...listSeeds(1, run.shards)].flatMap(
        (shard) => results.get(sliceKey(scenarioIndex, run.seeds.first, shard))?.systematic ?? [],
      )
      let lacksGuidedRuns = false
      for (const generation of assignGenerations(shardingPlan, scenarioIndex)) {
        if (campaign.isFinished || signal.aborted) break
        const systematic = generation.isFirst
          ? mergeSystematicRuns(loaded.scenario, faultShards)
          : undefined
        const result = runsNothing
          ? readGeneration(loaded, generation, getSlice, systematic)
          : await assembleGeneration(campaign, generation, getSlice, systematic)
        const schedule = campaign.schedule(generation)
        lacksGuidedRuns ||=
          result.guided === null &&
          schedule.searches.includes('guided') &&
          countFinalRuns(schedule, 'guided', result.seeds.batch) > 0
        campaign.add(result)
        progress(result.seeds.batch, loaded.file, { advance: countSeeds(generation.seeds) })
      }
      const outcome = await campaign.outcome(countSeeds(run.seeds))
      const isUndecided = runsNothing && lacksGuidedRuns && outcome.batch.failed === 0
      if (isUndecided)
        session.warn(
          `${loaded.file.name}: the shards left their guided runs to merge, which needs that release.`,
        )
      yield isUndecided ? { ...outcome, complete: false } : outcome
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
 * Combines the shards' slices of a generation: a range of seeds, followed by guided runs.
 * If the generation was split across shards, its guided runs are executed here.
 */
async function assembleGeneration(
  campaign: ParallelCampaign,
  generation: AssignedGeneration,
  getShardResult: (firstSeed: number) => GenerationResult | undefined,
  systematic: RangeFindings | undefined,
): Promise<GenerationResult> {
  const first = getShardResult(generation.seeds.first)
  const ranges = generation.slices.map(({ seeds }) => seeds)
  const countsSeeds = systematic === undefined || isPassing(systematic)
  if (first !== undefined && ranges.length === 1 && countsSeeds) return { ...first, systematic }
  // Prefer the failure that one machine finds, so that it does not depend on the number of shards.
  const undivided = countsSeeds ? undefined : await campaign.runSystematic(generation)
  return await campaign.run(generation, {
    systematic: undivided && !isPassing(undivided) ? undivided : systematic,
    async getSeeds(block) {
      const findings: RangeFindings[] = []
      // A shard stops early if a guided run hangs, but that run is discarded if another shard has
      // an earlier failure. Run the missing seeds here.
      for (const seeds of clipRanges(ranges, block))
        findings.push(getShardResult(seeds.first)?.seeds ?? (await campaign.runRange(seeds)))
      return concatFindings(campaign.loaded.scenario, findings)
    },
  })
}

function readGeneration(
  { scenario }: LoadedScenario,
  { seeds: { first, last } }: AssignedGeneration,
  getSlice: (firstSeed: number) => GenerationResult | undefined,
  systematic: RangeFindings | undefined,
): GenerationResult {
  if (systematic !== undefined && !isPassing(systematic))
    return { systematic, seeds: concatFindings(scenario, []), guided: null, isCutShort: true }
  const stored = [...listSeeds(first, last)].flatMap((seed) => getSlice(seed)?.seeds ?? [])
  // In part files before 0.4.0, the slice with the first seed has all systematic runs.
  return {
    guided: null,
    ...getSlice(first),
    ...(systematic && { systematic }),
    seeds: concatFindings(scenario, stored),
  }
}

/** Leaves out the properties that lightcone's protocols and suites have gained since the run. */
function withStoredProperties(loaded: LoadedScenario, stored?: GenerationResult): LoadedScenario {
  const { holds, violates, reaches } = loaded.scenario
  const isStored = ({ name }: Property) =>
    stored === undefined || name in stored.seeds.batch.properties
  const lists = {
    holds: holds.filter(isStored),
    violates: violates.filter(isStored),
    reaches: reaches.filter(isStored),
  }
  return { ...loaded, scenario: { ...loaded.scenario, ...lists } }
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
