import type { ScenarioFile } from '../../../platform/runner/loader/scenario-files.ts'
import { formatScenarioArgument } from '../../../platform/runner/loader/scenario-files.ts'
import { resolveMutationTarget } from '../../../platform/runner/mutation/experiment.ts'
import { MutationCampaign } from '../../../platform/runner/mutation/mutation-campaign.ts'
import { findNodeMutants } from '../../../platform/runner/mutation/node-mutants.ts'
import type { FailedTrial, MutantResult } from '../../../platform/runner/mutation/trial.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { parseStrategy } from '../../../search/guided/strategy-names.ts'
import { formatTime, parseTime } from '../../../simulator/kernel/time.ts'
import { createInterruptSignal, type ExitCode, exitCodes } from '../exit-codes.ts'
import { parseJobs } from '../options/jobs.ts'
import { parseSelection, selectMutants } from '../options/mutant-selection.ts'
import { parseSeeds } from '../options/seeds.ts'
import { console, writeJsonLine } from '../output/console.ts'
import {
  collectTestedMutants,
  createMutantRecords,
  formatMutationReport,
} from '../output/mutation-report.ts'
import { ProgressLine } from '../output/progress-line.ts'

interface MutateCommandOptions {
  /** The files or lines to mutate, such as `lock.ts:12,queue.ts`. */
  readonly only?: string
  /** The number of mutants to test. */
  readonly sample?: string
  readonly seeds: string
  /** `random` runs only seeds; `adversary` adds runs in which a search picks the faults. */
  readonly strategy: string
  readonly jobs?: string
  readonly json?: true
  /** Watchdog timeout for one handler, such as `5s`. */
  readonly stall: string
}

/**
 * `lightcone mutate`: mutation testing. Reports the mutants of a protocol that its scenarios fail
 * to kill.
 */
export async function mutateCommand(
  args: readonly string[],
  options: MutateCommandOptions,
): Promise<ExitCode> {
  const selection = parseSelection(options)
  const seeds = parseSeeds(options.seeds)
  const jobs = parseJobs(options.jobs)
  const stall = parseTime(options.stall) / 1000
  const addsGuidedRuns = parseStrategy(options.strategy) === 'adversary'
  const { scenarios, ...instrumented } = await resolveMutationTarget(args)
  const signal = createInterruptSignal()
  const progressLine = new ProgressLine()
  const campaign = new MutationCampaign(instrumented, {
    jobs,
    seeds,
    addsGuidedRuns,
    stall,
    signal,
  })
  try {
    progressLine.show(
      () => `0/${instrumented.instrumenter.mutants.length} mutants: running the baseline`,
    )
    const baselines = await Promise.all(scenarios.map((_, index) => campaign.runBaseline(index)))
    const baselineRuns = baselines.flatMap((baseline) => baseline.runs)
    const baselineFailures = baselines.flatMap(({ failure }) => failure ?? [])
    progressLine.clear()
    if (signal.aborted) return exitCodes.interrupted
    for (const failure of baselineFailures)
      console.error(describeBaselineFailure(failure, scenarios))
    if (baselineFailures.length > 0) return exitCodes.violated
    const mutants = selectMutants(
      findNodeMutants(instrumented, baselineRuns),
      instrumented.instrumenter.mutants,
      selection,
    )
    if (mutants.length === 0)
      console.error('Nothing was tested: the nodes of these scenarios run no code to mutate.')
    const results = new Map<number, MutantResult>()
    const startTime = Date.now()
    await campaign.runMutants(mutants, baselineRuns, (mutant, result) => {
      results.set(mutant, result)
      progressLine.show(() => formatProgress(results, mutants.length, Date.now() - startTime))
    })
    progressLine.clear()
    const testedMutants = collectTestedMutants(instrumented.instrumenter.mutants, results)
    if (options.json)
      for (const record of createMutantRecords(testedMutants, scenarios)) writeJsonLine(record)
    else console.log(formatMutationReport(testedMutants).join('\n'))
    if (!signal.aborted) return exitCodes.ok
    console.error(`Stopped: ${results.size} of ${mutants.length} mutants were tried.`)
    return exitCodes.interrupted
  } finally {
    await campaign.end()
  }
}

/** Describes a failure of the unmutated code. `type` and `number` name the run, as in "seed 7". */
function describeBaselineFailure(
  { scenario, type, number, reason }: FailedTrial,
  scenarios: readonly ScenarioFile[],
): string {
  const file = scenarios[scenario]!
  return [
    `${file.name} fails without mutations, in ${type} ${number} (${reason}): mutants would prove nothing. Fix this failure first:`,
    `  ${formatCommand('run', formatScenarioArgument(file))}`,
  ].join('\n')
}

function formatProgress(
  results: ReadonlyMap<number, MutantResult>,
  mutantCount: number,
  elapsedMs: number,
): string {
  const killed = [...results.values()].filter(({ type }) => type === 'killed').length
  const remaining = formatTime(
    Math.round(((mutantCount - results.size) * elapsedMs) / results.size / 1000) * 1_000_000,
  )
  return `${results.size}/${mutantCount} mutants, ${killed} killed, ${remaining} left`
}
