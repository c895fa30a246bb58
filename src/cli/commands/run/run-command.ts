import { parseStrategy } from '../../../explore/search/strategy-names.ts'
import { parseTime } from '../../../kernel/time.ts'
import { runFolders } from '../../../runner/campaign/scenario-scheduler.ts'
import { RunWorkers } from '../../../runner/campaign/seed-pool.ts'
import { countOf } from '../../../runner/campaign/seed-range.ts'
import type { ExitCode } from '../../exit-codes.ts'
import { parseOptionalJobs } from '../../options/jobs.ts'
import { loadScenarios } from '../../options/scenario-arguments.ts'
import { parseQuiet, seedsAskedFor } from '../../options/seeds.ts'
import type { RunMode } from './run-mode.ts'
import { type IsGiven, type RunCommandOptions, requireFitting } from './run-options.ts'
import { RunSession } from './run-session.ts'

/** `lightcone run`: every scenario over the seeds, and whether it behaved as it declares. */
export async function runCommand(
  given: readonly string[],
  options: RunCommandOptions,
  isGiven: IsGiven,
): Promise<ExitCode> {
  requireFitting(isGiven)
  const seeds = seedsAskedFor(options)
  const isTimed = options.for !== undefined
  const threads = new RunWorkers(parseOptionalJobs(options.jobs), isTimed ? null : seeds)
  // The page of a run by time is that of its ledger.
  const session = new RunSession(isTimed ? { ...options, report: undefined } : options)
  const settings = {
    stall: session.stall,
    signal: session.signal,
    strategy: parseStrategy(options.strategy),
    untilQuiet: parseQuiet(options.untilQuiet),
    checkDeterminism: options.checkDeterminism ?? false,
    ...(options.until !== undefined && { until: parseTime(options.until) }),
  }
  const mode = await modeOf(options)
  const request = { scenarios: await loadScenarios(given), seeds, options, session, settings }
  if (options.queue !== undefined)
    return (await import('./queued-run.ts')).runOnQueue(options.queue, request, mode)
  try {
    return await mode(request, threads)
  } finally {
    await threads.end()
  }
}

async function modeOf(options: RunCommandOptions): Promise<RunMode> {
  if (options.shard !== undefined) return (await import('./shard-run.ts')).runShard
  if (options.for !== undefined) return (await import('./continuous-run.ts')).runContinuously
  return runAll
}

const runAll: RunMode = async ({ scenarios, seeds, session, settings }, workers) => {
  await session.begin(scenarios)
  const progress = session.progress({ runs: scenarios.length * countOf(seeds) })
  const outcomes = runFolders(scenarios, { ...settings, workers, seeds, progress })
  return session.conclude(outcomes, { ...settings, scenarios: scenarios.length, seeds })
}
