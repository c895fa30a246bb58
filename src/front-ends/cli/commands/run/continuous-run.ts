import { existsSync } from 'node:fs'
import { Dispatcher } from '../../../../platform/runner/campaign/dispatcher.ts'
import {
  type CampaignOptions,
  type GenerationResult,
  ParallelCampaign,
  type ScenarioOutcome,
} from '../../../../platform/runner/campaign/parallel-campaign.ts'
import {
  runGenerations,
  type ScheduledGeneration,
} from '../../../../platform/runner/campaign/scenario-runner.ts'
import {
  appendEntries,
  defaultLogPath,
  readCampaignLog,
} from '../../../../platform/runner/campaign-log/log-file.ts'
import {
  FIRST_GENERATION_SIZE,
  ScenarioLog,
} from '../../../../platform/runner/campaign-log/scenario-progress.ts'
import { computeCodeVersion } from '../../../../platform/runner/distributed/code-version.ts'
import { withoutMetrics } from '../../../../search/campaign/batch.ts'
import { groupBy, sortBy } from '../../../../simulator/data/collections.ts'
import { formatLogSummary, summarizeLog } from '../../output/campaign-log-summary.ts'
import { writeLogReport } from '../../pages/campaign-log-page.ts'
import { requireWritableReport } from '../../pages/html-report.ts'
import { parseDurationMs, type RunMode } from './run-options.ts'

/** Coverage is recorded for one seed in this many, because it slows a run down. */
const COVERAGE_SAMPLE_INTERVAL = 10
/** Metrics are kept for only this many seeds per scenario, so that a campaign fits in memory. */
const MAX_SEEDS_WITH_METRICS = 10_000
const MINUTE_MS = 60_000
const DAY_MS = 24 * 60 * MINUTE_MS

/**
 * `run --for`: runs the scenarios round-robin until the time is up, on seeds not yet in the
 * campaign log (the `--ledger` file). Each turn runs one generation: the next systematic runs, a
 * range of seeds, and guided runs.
 */
export const runContinuously: RunMode = async (
  { scenarios, options, session, settings },
  workers,
) => {
  const durationMs = parseDurationMs(options.for!, '--for')
  requireWritableReport(options.report)
  const path = options.ledger ?? defaultLogPath()
  const entries = existsSync(path) ? await readCampaignLog(path, (text) => session.warn(text)) : []
  // Fails now, rather than after the first generation, if the log cannot be written.
  appendEntries(path, [])
  const { engine, scenarios: codeVersions } = await computeCodeVersion(
    scenarios.map(({ file }) => file),
  )
  await session.begin(scenarios)

  const startTime = Date.now()
  const timeUp = new AbortController()
  const signal = AbortSignal.any([settings.signal, timeUp.signal])
  const flushIntervalMs = Math.min(5 * MINUTE_MS, Math.max(1_000, durationMs / 100))
  let nextFlushTime = startTime
  const dispatcher = new Dispatcher(workers)
  const campaignOptions: CampaignOptions = {
    ...settings,
    signal,
    runsAllSeeds: true,
    watchEvery: COVERAGE_SAMPLE_INTERVAL,
    progress: session.createProgressReporter({ time: durationMs }),
    // Save failures immediately, in case the machine dies before the run ends.
    onFailure(failure, loaded) {
      nextFlushTime = startTime
      if (settings.onFailure) settings.onFailure(failure, loaded)
      else session.printFailure(loaded.file.name, failure)
      session.saveAtOnce(loaded, failure)
    },
  }
  const { strategy, until } = settings
  const common = {
    run: new Date(startTime).toISOString(),
    engine,
    strategy,
    ...(until !== undefined && { until }),
  }
  const entriesByScenario = groupBy(entries, ({ scenario }) => scenario)
  const logs = new Map(
    codeVersions.map(({ name, code }, index) => [
      new ParallelCampaign(scenarios[index]!, dispatcher, campaignOptions),
      new ScenarioLog({ scenario: name, code, ...common }, entriesByScenario.get(name) ?? []),
    ]),
  )
  const flush = () => {
    const at = new Date().toISOString()
    const newEntries = [...logs.values()].flatMap((log) => log.flush(at) ?? [])
    appendEntries(path, newEntries)
    entries.push(...newEntries)
    nextFlushTime = Date.now() + flushIntervalMs
  }
  async function* outcomes(): AsyncGenerator<ScenarioOutcome> {
    const generations = roundRobin(logs, startTime + durationMs)
    for await (const { campaign, result } of runGenerations(generations, dispatcher, signal)) {
      const batch = campaign.add(
        campaign.seeds < MAX_SEEDS_WITH_METRICS ? result : dropMetrics(result),
      )
      logs.get(campaign)!.add(result, batch, campaign.runError)
      if (Date.now() >= nextFlushTime && !signal.aborted) flush()
    }
    for (const [campaign, log] of logs) {
      const outcome = await campaign.outcome(FIRST_GENERATION_SIZE)
      log.addVerdict(outcome)
      yield outcome
    }
    flush()
  }
  // Poll, because a single timer is limited to 24 days.
  const deadlinePoller = setInterval(
    () => Date.now() - startTime >= durationMs && timeUp.abort(),
    100,
  )
  const exitCode = await session
    .conclude(outcomes(), { ...settings, seeds: null })
    .finally(() => clearInterval(deadlinePoller))

  const since = Math.min(startTime, Date.now() - DAY_MS)
  const summaries = summarizeLog(entries, since)
  const text = formatLogSummary(summaries, since)
  for (const summary of summaries) session.printJsonLine({ type: 'ledger', ...summary })
  session.printReport(`\n${text}`)
  if (options.report !== undefined)
    session.printReport(writeLogReport(options.report, entries, text))
  return exitCode
}

/**
 * Yields generations of the unfinished scenarios in turn, starting with the one that has run the
 * fewest seeds.
 */
function* roundRobin(
  logs: ReadonlyMap<ParallelCampaign, ScenarioLog>,
  endTime: number,
): Generator<ScheduledGeneration> {
  const order = sortBy(logs, ([, log]) => log.nextSeed)
  while (order.some(([campaign]) => !campaign.isFinished))
    for (const [campaign, log] of order)
      if (!campaign.isFinished)
        yield { campaign, generation: log.nextGeneration((endTime - Date.now()) / logs.size) }
}

function dropMetrics({ seeds, ...others }: GenerationResult): GenerationResult {
  return { seeds: { ...seeds, batch: withoutMetrics(seeds.batch) }, ...others }
}
