import { parseStrategy } from '../../../explore/search/strategy-names.ts'
import { parseTime } from '../../../kernel/time.ts'
import { runFolders } from '../../../runner/campaign/scenario-scheduler.ts'
import { LocalWorkers } from '../../../runner/campaign/seed-pool.ts'
import { countSeeds } from '../../../runner/campaign/seed-range.ts'
import type { ExitCode } from '../../exit-codes.ts'
import { parseOptionalJobs } from '../../options/jobs.ts'
import { applyParamOptions } from '../../options/parameters.ts'
import { loadScenarios } from '../../options/scenario-arguments.ts'
import { parseSeedOptions, parseUntilQuiet } from '../../options/seeds.ts'
import type { RunMode } from './run-mode.ts'
import { type IsGiven, type RunCommandOptions, validateOptionCombinations } from './run-options.ts'
import { RunSession } from './run-session.ts'

/** `lightcone run`: runs every scenario over the seeds and reports whether it passed. */
export async function runCommand(
  args: readonly string[],
  options: RunCommandOptions,
  isGiven: IsGiven,
): Promise<ExitCode> {
  validateOptionCombinations(isGiven)
  const seeds = parseSeedOptions(options)
  const isTimed = options.for !== undefined
  const threads = new LocalWorkers(parseOptionalJobs(options.jobs), isTimed ? null : seeds)
  // With `--for`, the report shows the campaign log instead of a single run.
  const session = new RunSession(isTimed ? { ...options, report: undefined } : options)
  const settings = {
    stall: session.stall,
    signal: session.signal,
    strategy: parseStrategy(options.strategy),
    untilQuiet: parseUntilQuiet(options.untilQuiet),
    checkDeterminism: options.checkDeterminism ?? false,
    ...(options.until !== undefined && { until: parseTime(options.until) }),
  }
  const mode = await selectMode(options)
  const scenarios = (await loadScenarios(args)).map((loaded) =>
    applyParamOptions(loaded, options.param),
  )
  const request = { scenarios, seeds, options, session, settings }
  if (options.queue !== undefined)
    return (await import('./queued-run.ts')).runOnQueue(options.queue, request, mode)
  try {
    return await mode(request, threads)
  } finally {
    await threads.end()
  }
}

async function selectMode(options: RunCommandOptions): Promise<RunMode> {
  if (options.shard !== undefined) return (await import('./shard-run.ts')).runShard
  if (options.for !== undefined) return (await import('./continuous-run.ts')).runContinuously
  return runAll
}

const runAll: RunMode = async ({ scenarios, seeds, session, settings }, workers) => {
  await session.begin(scenarios)
  const progress = session.createProgressReporter({ runs: scenarios.length * countSeeds(seeds) })
  const outcomes = runFolders(scenarios, { ...settings, workers, seeds, progress })
  return session.conclude(outcomes, { ...settings, seeds })
}
