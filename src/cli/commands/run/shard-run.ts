import { randomUUID } from 'node:crypto'
import { commandText } from '../../../corpus/command-text.ts'
import { requireWritable, writeWhole } from '../../../corpus/whole-file.ts'
import { Campaign, type CampaignOptions } from '../../../runner/campaign/campaign.ts'
import { Dispatcher } from '../../../runner/campaign/dispatcher.ts'
import type { Generation } from '../../../runner/campaign/generations.ts'
import { countOf } from '../../../runner/campaign/seed-range.ts'
import { codeVersionOf } from '../../../runner/distributed/code-version.ts'
import { failureLine, runName } from '../../../runner/distributed/failure-line.ts'
import { partLines, type ShardedRun, type Slice } from '../../../runner/distributed/shard-file.ts'
import { type Division, dealt } from '../../../runner/distributed/shards.ts'
import { type ExitCode, exitCodes } from '../../exit-codes.ts'
import { parseShard } from '../../options/shard.ts'
import type { RunMode } from './run-mode.ts'

/** `run --shard`: a part of the seeds, written down. What only all seeds can tell, and the corpus, are left to `merge`. */
export const runShard: RunMode = async ({ scenarios, seeds, options, session, settings }, workers) => {
  const { index, count: shards } = parseShard(options.shard!)
  const path = options.json ? null : (options.part ?? `part-${index}.jsonl`)
  if (path !== null) requireWritable(path, '--part')
  const { strategy, until, checkDeterminism, signal } = settings
  const run: ShardedRun = {
    ...(await codeVersionOf(scenarios.map(({ file }) => file))),
    ...{ shards, seeds, strategy, checkDeterminism, strict: options.strict ?? false },
    ...(until !== undefined && { until }),
  }
  await session.begin([])
  const division = { scenarios: scenarios.length, seeds, shards }
  const all = scenarios.length * countOf(seeds)
  const dispatcher = new Dispatcher(workers)
  const campaignOptions: CampaignOptions = {
    ...settings,
    progress: session.progress({ runs: Math.ceil(all / shards) }),
    onFailure: (failure, { file }) => session.say(failureLine(file.name, failure)),
  }
  const slices: Slice[] = []
  let [done, failed] = [0, 0]
  let code: ExitCode = exitCodes.ok
  for (const [scenario, loaded] of scenarios.entries()) {
    const campaign = new Campaign(loaded, dispatcher, campaignOptions)
    for (const generation of shareOf(division, scenario, index)) {
      if (campaign.isOver || signal.aborted) break
      const harvest = await campaign.run(generation)
      campaign.add(harvest)
      slices.push({ scenario, first: generation.seeds.first, harvest })
    }
    const { batch, trouble } = await campaign.outcome(0)
    done += batch.seeds
    failed += batch.failed
    if (trouble !== null) session.say(`✗ ${loaded.file.name}, ${runName(trouble.seed)}: ${trouble.sentence}`)
    if (trouble?.type === 'difference') code = exitCodes.nondeterministic
    else if (code === exitCodes.ok && (trouble !== null || failed > 0)) code = exitCodes.violated
  }
  if (signal.aborted) {
    session.note(`Stopped after ${done} runs: no part is written.`)
    return exitCodes.interrupted
  }
  const lines = partLines(run, index, slices)
  if (path === null) for (const line of lines) process.stdout.write(line)
  // A scheduler may start the same shard twice, on one volume.
  else
    writeWhole(
      path,
      lines.map((line) => Buffer.from(line)),
      'the part',
      `${path}.${randomUUID()}.unfinished`,
    )
  session.say(
    `Shard ${index} of ${shards}: ${done} of ${all} runs, ${failed} failed${path === null ? '' : `, written to ${path}`}. For the verdict:\n  ${commandText('merge', 'part-*.jsonl')}`,
  )
  return code
}

/** How many games a generation has earned is known only to who has all its seeds. */
function* shareOf(division: Division, scenario: number, index: number): Generator<Generation> {
  for (const { slices, firstGame } of dealt(division, scenario))
    for (const { shard, seeds } of slices)
      if (shard === index) yield { seeds, firstGame: slices.length === 1 ? firstGame : null }
}
