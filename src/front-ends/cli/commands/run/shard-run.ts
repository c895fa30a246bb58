import { writeFileAtomically } from '../../../../platform/corpus/atomic-write.ts'
import { concatFindings, Dispatcher } from '../../../../platform/runner/campaign/dispatcher.ts'
import { formatFailureLine } from '../../../../platform/runner/campaign/failure-line.ts'
import {
  clipRanges,
  countSeeds,
  type Generation,
  type SeedRange,
  splitIntoGenerations,
} from '../../../../platform/runner/campaign/generations.ts'
import {
  type CampaignOptions,
  type GenerationResult,
  ParallelCampaign,
} from '../../../../platform/runner/campaign/parallel-campaign.ts'
import { computeCodeVersion } from '../../../../platform/runner/distributed/code-version.ts'
import {
  type ShardedRun,
  type Slice,
  serializeShardResult,
} from '../../../../platform/runner/distributed/shard-file.ts'
import {
  assignGenerations,
  type ShardingPlan,
} from '../../../../platform/runner/distributed/shards.ts'
import { formatCommand } from '../../../../platform/shell-command.ts'
import { formatRunName } from '../../../../search/runs/run-name.ts'
import { parseShard, type Shard } from '../../../../search/runs/shard.ts'
import { pluralize } from '../../../../simulator/kernel/number-format.ts'
import { type ExitCode, exitCodes } from '../../exit-codes.ts'
import { requireOutputFile } from '../../options/output-file.ts'
import type { RunMode } from './run-options.ts'

/**
 * `run --shard`: runs one shard of the seeds and faults, and writes its results to a file (a
 * "part"). `merge` handles saved failures and the verdicts that need all seeds.
 */
export const runShard: RunMode = async (
  { scenarios, seeds, options, session, settings },
  workers,
) => {
  const { index, count: shards } = parseShard(options.shard!)
  const path = options.json ? null : (options.part ?? `part-${index}.jsonl`)
  if (path !== null) requireOutputFile(path, '--part', 'part')
  const { strategy, until, checkDeterminism, signal } = settings
  const run: ShardedRun = {
    ...(await computeCodeVersion(scenarios.map(({ file }) => file))),
    ...{ shards, seeds, strategy, checkDeterminism, strict: options.strict ?? false },
    ...(until !== undefined && { until }),
  }
  // Without scenarios, this replays no saved failures and only sets up Ctrl-C.
  await session.begin([])
  const shardingPlan = { scenarios: scenarios.length, seeds, shards }
  const totalRuns = scenarios.length * countSeeds(seeds)
  const dispatcher = new Dispatcher(workers)
  const campaignOptions: CampaignOptions = {
    ...settings,
    progress: session.createProgressReporter({ runs: Math.ceil(totalRuns / shards) }),
    onFailure: (failure, { file }) => session.printReport(formatFailureLine(file.name, failure)),
  }
  const slices: Slice[] = []
  let done = 0
  let failed = 0
  let code: ExitCode = exitCodes.ok
  for (const [scenarioIndex, loaded] of scenarios.entries()) {
    const campaign = new ParallelCampaign(loaded, dispatcher, campaignOptions)
    const searched = await runFaultShard(campaign, seeds, { index, count: shards })
    if (searched !== null) {
      campaign.add(searched)
      slices.push({
        scenario: scenarioIndex,
        first: seeds.first,
        faultShard: index,
        result: searched,
      })
    }
    for (const generation of getShardGenerations(campaign, shardingPlan, scenarioIndex, index)) {
      if (campaign.isFinished || signal.aborted) break
      const result = await campaign.run(generation)
      campaign.add(result)
      slices.push({ scenario: scenarioIndex, first: generation.seeds.first, result })
    }
    const { batch, runError } = await campaign.outcome(0)
    done += batch.seeds
    failed += batch.failed
    if (runError !== null)
      session.printReport(
        `✗ ${loaded.file.name}, ${formatRunName(runError.seed)}: ${runError.message}`,
      )
    if (runError?.type === 'difference') code = exitCodes.nondeterministic
    else if (code === exitCodes.ok && (runError !== null || failed > 0)) code = exitCodes.violated
  }
  if (signal.aborted) {
    session.warn(`Stopped after ${pluralize(done, 'run')}: no part is written.`)
    return exitCodes.interrupted
  }
  const lines = serializeShardResult(run, index, slices)
  if (path === null) for (const line of lines) process.stdout.write(line)
  // A scheduler may start the same shard twice on one volume.
  else
    writeFileAtomically(
      path,
      lines.map((line) => Buffer.from(line)),
      'the part',
      { isShared: true },
    )
  session.printReport(
    `Shard ${index} of ${shards}: ${done} of ${pluralize(totalRuns, 'run')}, ${failed} failed${path === null ? '' : `, written to ${path}`}. For the verdict:\n  ${formatCommand('merge', 'part-*.jsonl')}`,
  )
  return code
}

/** Runs a shard's part of the systematic runs with the whole budget; `null` if there are none. */
async function runFaultShard(
  campaign: ParallelCampaign,
  seeds: SeedRange,
  shard: Shard,
): Promise<GenerationResult | null> {
  const [first] = splitIntoGenerations(seeds)
  if (first?.systematic === undefined) return null
  const systematic = await campaign.runSystematic({
    ...first,
    systematic: { ...first.systematic, shard },
  })
  if (systematic === undefined) return null
  return {
    systematic,
    seeds: concatFindings(campaign.loaded.scenario, []),
    guided: null,
    ...(systematic.batch.failed > 0 && { isCutShort: true }),
  }
}

/**
 * Yields this shard's part of each generation. The number of guided runs depends on all the seeds
 * before them, so those of a split generation are left to `merge`, which needs the result of each
 * block apart.
 */
function* getShardGenerations(
  campaign: ParallelCampaign,
  shardingPlan: ShardingPlan,
  scenarioIndex: number,
  shardIndex: number,
): Generator<Generation> {
  for (const { slices, ...generation } of assignGenerations(shardingPlan, scenarioIndex)) {
    const slice = slices.find(({ shard }) => shard === shardIndex)
    if (slice === undefined) continue
    if (slices.length === 1) yield { ...generation, systematic: undefined }
    else
      for (const seeds of clipRanges(campaign.listBlocks(generation), slice.seeds))
        yield { seeds, firstGuidedRun: null }
  }
}
