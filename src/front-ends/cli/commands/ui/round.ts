// One round of `lightcone ui`, in its own process: the command `run`, and then the page of one run.

import { once } from 'node:events'
import { resolve } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { reportInput, reportInputsTo } from '../../../../platform/compiler/input-reports.ts'
import { readFailure } from '../../../../platform/corpus/corpus.ts'
import { defaultCorpusFolder } from '../../../../platform/corpus/project.ts'
import { isUnexpectedFailure } from '../../../../platform/corpus/saved-outcome.ts'
import { commandFilter } from '../../../../platform/credentials/credential-filter.ts'
import { preloadFirstThread } from '../../../../platform/runner/threads/first-thread.ts'
import { runOnFirstThread } from '../../../../platform/runner/threads/thread-task.ts'
import type { UiPage, UiPageTask } from '../../../../platform/runner/workers/ui-page-worker.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import { pluralize } from '../../../../simulator/kernel/number-format.ts'
import { parseTime } from '../../../../simulator/kernel/time.ts'
import { defaultSeeds, defaultStrategy } from '../../declarations/run-flags.ts'
import { type ExitCode, exitCodes } from '../../exit-codes.ts'
import { parseSeedOptions } from '../../options/seeds.ts'
import { console } from '../../output/console.ts'
import { listTestResults, type RunReport } from '../../output/run-report.ts'
import type { UiStatus } from '../../pages/ui-status-bar.ts'
import { runCommand } from '../run/run-command.ts'

/** The options of `ui` that are those of `run`. */
export interface RoundOptions {
  /** By default, as many as `run` chooses. */
  readonly seeds?: string
  readonly seed?: string
  /** Watchdog timeout for one handler, such as `10s`. */
  readonly stall: string
}

export interface RoundRequest {
  /** The seed on the page, which stays there unless another run fails. */
  readonly shownSeed: number | null
}

/** `page` is absent if no run can be shown, as when a handler never returns. */
export type RoundResult = { readonly code: ExitCode } & (
  | { readonly error: string }
  | { readonly status: UiStatus; readonly page?: UiPage }
)

/** The pipe that `RoundProcess` opens for the reports of input files. */
const inputsDescriptor = 3

/** Waits for the server's request, and sends it the result. */
export async function runRound(name: string, options: RoundOptions): Promise<ExitCode> {
  const requested = once(process, 'message')
  process.on('disconnect', () => process.exit(exitCodes.interrupted))
  reportInputsTo(inputsDescriptor)
  await preloadFirstThread('run-worker')
  const [request] = await requested
  process.channel!.unref()
  const result = await runAndRender(name, options, request).catch((error): RoundResult => {
    if (!(error instanceof UsageError)) throw error
    console.error(error.message)
    return { code: exitCodes.usage, error: commandFilter.hideInReport(error.message) }
  })
  await new Promise((sent) => process.send!(result, sent))
  return result.code
}

async function runAndRender(
  name: string,
  options: RoundOptions,
  { shownSeed }: RoundRequest,
): Promise<RoundResult> {
  const { seeds = defaultSeeds } = options
  let report!: RunReport
  const code = await runCommand(
    [name],
    {
      ...options,
      seeds,
      strategy: defaultStrategy,
      wait: '0s',
      corpus: defaultCorpusFolder(),
      savesNothing: true,
      onReport: (finished) => {
        report = finished
      },
    },
    (options.seed ?? options.seeds) !== undefined,
  )
  for (const { path } of [...report.saved, ...report.unreadable]) reportInput(resolve(path))
  const status = describeStatus(report)
  const [outcome] = report.outcomes
  if (outcome === undefined || outcome.runError !== null) return { code, status }
  const { file, scenario, batch } = outcome
  const saved = report.saved.find(isUnexpectedFailure)
  const violation = batch.failures[0] ?? (saved ? undefined : batch.shown[0])
  const task: UiPageTask = {
    file,
    seed: violation?.seed ?? `${shownSeed ?? parseSeedOptions({ ...options, seeds }).first}`,
    plan: violation?.plan,
    isUndecided: status.state === 'undecided',
    saved: saved && !violation ? { path: saved.path, failure: readFailure(saved.path) } : undefined,
  }
  const stall = parseTime(options.stall) / 1000
  try {
    const page = await runOnFirstThread<UiPageTask, never, UiPage>('ui-page-worker', task, {
      stall,
      nodes: Object.keys(scenario.nodes),
    })
    // The text needs room only for diagnostics, or for a problem that the page does not show.
    const isOpen =
      outcome.decision.diagnostics.length > 0 || (code !== exitCodes.ok && page.violated === null)
    return { code, status: { ...status, isOpen }, page }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    const details = `${status.details}\n\nNo run can be shown: ${commandFilter.hide(error.message)}`
    return { code, status: { ...status, details: details.trim() } }
  }
}

/** Returns the verdict of the exit code, with what the reporters of `run` say of the scenario. */
function describeStatus(report: RunReport): UiStatus {
  const { code, outcomes } = report
  const [first, ...others] = listTestResults(report)
  const state =
    code === exitCodes.ok ? 'passed' : code === exitCodes.undecided ? 'undecided' : 'failed'
  const clean = (text: string) => commandFilter.hide(stripVTControlCharacters(text))
  return {
    state,
    summary: clean(`${pluralize(outcomes[0]?.batch.seeds ?? 0, 'seed')}: ${first!.summary}`),
    details: clean([first!.details, ...others.map(({ summary }) => summary)].join('\n').trim()),
    isOpen: true,
  }
}
