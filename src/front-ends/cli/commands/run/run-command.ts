import { isUnexpectedFailure } from '../../../../platform/corpus/saved-outcome.ts'
import { countSeeds } from '../../../../platform/runner/campaign/generations.ts'
import { LocalWorkers } from '../../../../platform/runner/campaign/local-workers.ts'
import { runFolders } from '../../../../platform/runner/campaign/scenario-runner.ts'
import type { LoadedScenario } from '../../../../platform/runner/loader/scenario-loader.ts'
import { parseStrategy } from '../../../../search/guided/strategy-names.ts'
import { groupAdjacent, sumBy } from '../../../../simulator/data/collections.ts'
import { parseTime } from '../../../../simulator/kernel/time.ts'
import type { ExitCode } from '../../exit-codes.ts'
import { parseOptionalJobs } from '../../options/jobs.ts'
import { applyParamOptions } from '../../options/parameters.ts'
import { loadScenarios } from '../../options/scenario-arguments.ts'
import { parseSeedOptions, parseUntilQuiet } from '../../options/seeds.ts'
import type { RunCommandOptions, RunMode } from './run-options.ts'
import { RunSession } from './run-session.ts'

/** `lightcone run`: runs every scenario over the seeds and reports whether it passed. */
export async function runCommand(
  args: readonly string[],
  options: RunCommandOptions,
  hasGivenSeeds: boolean,
): Promise<ExitCode> {
  const seeds = parseSeedOptions(options)
  const isTimed = options.for !== undefined
  const jobs = parseOptionalJobs(options.jobs)
  // With `--for`, the report shows the campaign log instead of a single run.
  const session = new RunSession(isTimed ? { ...options, report: undefined } : options)
  const strategy = parseStrategy(options.strategy)
  const settings = {
    endsAtFailure: !hasGivenSeeds && !needsAllSeeds(options),
    stall: session.stall,
    signal: session.signal,
    // `--seed` asks for one run.
    strategy: options.seed === undefined ? strategy : 'random',
    // Stop once the probability of new coverage falls below this.
    untilQuiet: parseUntilQuiet(options.untilQuiet),
    checkDeterminism: options.checkDeterminism ?? false,
    ...(options.until !== undefined && { until: parseTime(options.until) }),
  }
  const mode = await selectMode(options)
  const scenarios = (await loadScenarios(args)).map((loaded) =>
    applyParamOptions(loaded, options.param),
  )
  const getSeeds = ({ scenario }: LoadedScenario) =>
    !hasGivenSeeds && scenario.seeds !== undefined ? { first: 1, last: scenario.seeds } : seeds
  const last = Math.max(seeds.last, ...scenarios.map((loaded) => getSeeds(loaded).last))
  const allSeeds = { first: seeds.first, last }
  const request = { scenarios, seeds: allSeeds, getSeeds, options, session, settings }
  if (options.queue !== undefined)
    return (await import('./queued-run.ts')).runOnQueue(options.queue, request, mode)
  const threads = new LocalWorkers(jobs, isTimed ? null : allSeeds)
  try {
    return await mode(request, threads)
  } finally {
    await threads.end()
  }
}

/** These options ask for more than a verdict, or divide the work before any result is known. */
function needsAllSeeds(options: RunCommandOptions): boolean {
  const { shard, queue, for: duration, untilQuiet, checkDeterminism, json, reporter = [] } = options
  return (
    (shard ?? queue ?? duration ?? untilQuiet ?? checkDeterminism ?? json) !== undefined ||
    reporter.some((name) => name !== 'default')
  )
}

async function selectMode(options: RunCommandOptions): Promise<RunMode> {
  if (options.shard !== undefined) return (await import('./shard-run.ts')).runShard
  if (options.for !== undefined) return (await import('./continuous-run.ts')).runContinuously
  return runAll
}

const runAll: RunMode = async ({ scenarios, seeds, getSeeds, session, settings }, workers) => {
  await session.begin(scenarios)
  const runs = sumBy(scenarios, (loaded) => countSeeds(getSeeds(loaded)))
  const progress = session.createProgressReporter({ runs })
  const failingScenarios = new Set(
    session.replayed.filter(isUnexpectedFailure).map(({ scenario }) => scenario),
  )
  const options = { ...settings, workers, progress, failingScenarios }
  // Adjacent scenarios with the same seeds run together, so that they share the threads.
  const groups = [...groupAdjacent(scenarios, (loaded) => getSeeds(loaded).last)]
  async function* runGroups() {
    for (const group of groups)
      if (group === groups[0] || !settings.signal.aborted)
        yield* runFolders(group, { ...options, seeds: getSeeds(group[0]!) })
  }
  return session.conclude(runGroups(), { ...settings, seeds })
}
