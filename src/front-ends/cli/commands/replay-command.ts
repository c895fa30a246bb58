import { OutputTail, quote } from '../../../failures/explain/output/printed-lines.ts'
import { parseBreakpoint } from '../../../failures/replay/breakpoint.ts'
import { type FailureRecord, isShrunkPlan } from '../../../failures/replay/failure-record.ts'
import { describeHostDifferences } from '../../../platform/corpus/host.ts'
import { assertionNote } from '../../../platform/corpus/replay-saved.ts'
import { muteBreakpoints } from '../../../platform/runner/debugger/muting.ts'
import { formatExportMessage } from '../../../platform/runner/reports/run-export.ts'
import type { RenderTask } from '../../../platform/runner/reports/run-page.ts'
import { runWithFreshState } from '../../../platform/runner/threads/thread-task.ts'
import type {
  NodeSnapshot,
  ReplayMessage,
  ReplayResult,
  ReplayTask,
} from '../../../platform/runner/workers/replay-worker.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { listRunDiagnostics } from '../../../search/campaign/batch-diagnostics.ts'
import { decideRun, type Verdict } from '../../../search/campaign/verdict.ts'
import { escapeControlCharacters } from '../../../simulator/data/format.ts'
import { deserialize } from '../../../simulator/data/serialize.ts'
import { formatDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { type Plan, planOf } from '../../../simulator/simulation/scenario/plan.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { type ExitCode, exitCodes, exitCodesByVerdict } from '../exit-codes.ts'
import { type ExportOptions, parseExportTarget } from '../options/export-target.ts'
import { inRegionOfFailure } from '../options/failure-region.ts'
import { getSeedArgs } from '../options/parameters.ts'
import { type ReplayTarget, type RunSelectionOptions, selectRun } from '../options/run-selection.ts'
import { colorize } from '../output/colors.ts'
import { console } from '../output/console.ts'
import {
  abbreviateScript,
  describeShrunkSeed,
  describeViolation,
  formatRunSummary,
} from '../output/explained-run.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { requireReportFile, writeReport } from '../pages/html-report.ts'
import type { WhatIfOptions } from './what-if-command.ts'

interface ReplayCommandOptions extends RunSelectionOptions, WhatIfOptions, ExportOptions {
  /** Where to stop: a time, an event number or an event's description. */
  readonly until?: string
  readonly expectPass?: true
  readonly report?: string
  /** The number of the step at which a debugger stops. */
  readonly step?: string
}

/**
 * `lightcone replay`: prints a seed or saved failure event by event, optionally with a modified
 * plan (the run's inputs: faults, operations and seed).
 */
export async function replayCommand(
  name: string,
  args: readonly string[],
  options: ReplayCommandOptions,
): Promise<ExitCode> {
  if (options.step !== undefined) return await debugStep(name, args, options)
  if (!options.expectPass) return await inRegionOfFailure([name], () => replay(name, args, options))
  try {
    return await inRegionOfFailure([name], () => expectPass(name, args, options))
  } catch (error) {
    // After any error, `git bisect run` must skip the commit instead of marking it good or bad.
    console.error(error instanceof UsageError ? error.message : String(error))
    return exitCodes.bisectSkip
  }
}

function hasWhatIf({ without, at, inject }: WhatIfOptions): boolean {
  return without.length + at.length + inject.length > 0
}

/** The numbers of steps are those that `explain` prints. */
async function debugStep(
  name: string,
  args: readonly string[],
  options: ReplayCommandOptions,
): Promise<ExitCode> {
  if (options.until ?? options.expectPass ?? hasWhatIf(options))
    throw new UsageError(
      'Expected --step without --until, --without, --inject and --expect-pass, because it names a step of the unmodified failure.',
    )
  const { explainCommand } = await import('./explain-command.ts')
  return await explainCommand(name, args, { ...options, alone: false, full: false, corpus: false })
}

/** A replay runs only the plan, which an edit may have moved away from the bug. */
function describePass({ property, steps, hash }: FailureRecord, replayedHash: string): string {
  return steps === undefined || hash === replayedHash
    ? colorize('green', `✓ '${property}' holds now.`)
    : `'${property}' holds in this run, which has changed.`
}

function listHostNotes(failure: FailureRecord | null, { verdict }: ReplayResult): string[] {
  const differences = failure && verdict === 'passed' && describeHostDifferences(failure)
  return differences ? [differences] : []
}

/** A run that violates no property has not passed the assertion for which it was saved. */
function describeEnd(
  run: ReplayResult,
  failure: FailureRecord | null,
  stoppedEarly: boolean,
): string {
  if (run.verdict === 'undecided' && stoppedEarly) return formatRunSummary(run, 'ended early')
  if (run.verdict !== 'passed' || !failure?.failsAssertion) return formatRunSummary(run)
  return `${formatRunSummary(run, 'ended')}\nThe assertion was not evaluated: this run ${assertionNote}.`
}

async function replay(
  name: string,
  args: readonly string[],
  options: ReplayCommandOptions,
): Promise<ExitCode> {
  const until = options.until === undefined ? null : parseBreakpoint(options.until)
  const exportTo = parseExportTarget(options)
  const { report } = options
  requireReportFile(report)
  // Its parser of faults is in a large chunk, which a plain replay does not need.
  const whatIf = hasWhatIf(options) ? await import('./what-if-command.ts') : null
  const change = whatIf?.parseWhatIf(options)
  const conflicting = (['until', 'export', 'report'] as const).find(
    (option) => options[option] !== undefined,
  )
  if (change !== undefined && conflicting !== undefined)
    throw new UsageError(
      `Expected --without and --inject by themselves, got --${conflicting} besides; replay the token or file that they print.`,
    )
  const target = await selectRun(name, args, options)
  if (change !== undefined) return await whatIf!.runWhatIf(target, change)
  muteBreakpoints()
  const run = await executeReplay(target, { until, exportTo, transcript: true })
  const { file, scenario, failure, seed } = target
  const noLongerFails =
    failure && !failure.failsAssertion && until === null && run.verdict === 'passed'
  // A run that was asked to stop early has done what it should.
  const outcome = run.verdict === 'undecided' && until !== null ? 'passed' : run.verdict
  const { verdict, diagnostics } = decideRun(scenario, outcome, listRunDiagnostics(scenario, run))
  const lines = [
    ...(noLongerFails && verdict === 'passed'
      ? [describePass(failure, run.hash), ...listHostNotes(failure, run)]
      : []),
    ...run.violations.flatMap((violation, index) =>
      describeViolation(violation, run.causes[index]),
    ),
    describeEnd(run, failure, until !== null),
    ...diagnostics.map(formatDiagnostic),
  ]
  console.log(['', ...lines].join('\n'))
  if (run.nodes !== null)
    console.log(
      `\nThe nodes at ${formatTime(run.endedAt)}, after event #${run.lines}:\n${formatNodeStates(run.nodes)}`,
    )
  console.log(`\nThe script:\n${abbreviateScript(run.script, run.dueFaults).replace(/^/gm, '  ')}`)
  for (const note of describeShrunkSeed(seed)) console.log(`\n${note}`)
  const violated = run.violations[0]?.property
  if (violated !== undefined && until === null) {
    const explainArgs =
      seed === null ? [name, ...args] : [...getSeedArgs(file, seed), '--property', violated]
    console.log(`\nTo explain it:\n  ${formatCommand('explain', ...explainArgs)}`)
  }
  if (exportTo !== null) console.log(`\n${formatExportMessage('the run', run, exportTo)}`)
  // A guided failure may have run past the end of its plan.
  const hasOtherEnd = until !== null || run.endedAt > (failure?.plan.until ?? Infinity)
  if (report !== undefined) {
    const words = seed === null ? [name, ...args] : getSeedArgs(file, seed)
    const stop = options.until === undefined ? [] : ['--until', options.until]
    const shown = {
      commands: [formatCommand('replay', ...words, ...stop)],
      verdict: run.verdict === 'passed' && verdict !== 'passed' ? 'undecided' : run.verdict,
    } as const
    await writeReplayReport(
      { ...target, failure: run.failure },
      shown,
      hasOtherEnd ? { until: run.endedAt } : {},
      report,
    )
  }
  if (failure && until === null && run.hash !== failure.hash) {
    console.log(
      `\nThis is not the run that was saved (hash ${failure.hash}, by lightcone ${failure.engine}): the code of ${file.name}, or of lightcone, has changed since.`,
    )
    if (run.drift !== null) console.log(run.drift)
    if (noLongerFails)
      console.log(
        `To look for the failure near this run:\n  ${formatCommand('explain', name, ...args)}`,
      )
    return exitCodes.nondeterministic
  }
  return exitCodesByVerdict[until === null ? withAssertion(verdict, failure) : verdict]
}

/** Only a test can say whether a run passes the assertion for which it was saved. */
function withAssertion(verdict: Verdict, failure: FailureRecord | null): Verdict {
  return verdict === 'passed' && failure?.failsAssertion ? 'undecided' : verdict
}

/** For `git bisect run`: exits with 0 if the run passes and 1 if it still fails. */
async function expectPass(
  name: string,
  args: readonly string[],
  options: ReplayCommandOptions,
): Promise<ExitCode> {
  const { until, export: exportTo, report } = options
  if (until ?? exportTo ?? report ?? hasWhatIf(options))
    throw new UsageError(
      'Expected --expect-pass by itself, because it checks the whole, unmodified run.',
    )
  const target = await selectRun(name, args, options)
  const run = await executeReplay(target, {})
  const { scenario } = target
  const { verdict, diagnostics } = decideRun(
    scenario,
    run.verdict,
    listRunDiagnostics(scenario, run),
  )
  for (const diagnostic of diagnostics) console.error(formatDiagnostic(diagnostic))
  console.log(
    [
      ...run.violations.flatMap((violation) => describeViolation(violation)),
      describeEnd(run, target.failure, false),
      ...listHostNotes(target.failure, run),
    ].join('\n'),
  )
  const isUndecided = withAssertion(verdict, target.failure) === 'undecided'
  return isUndecided ? exitCodes.bisectSkip : exitCodesByVerdict[verdict]
}

async function executeReplay(
  { file, seed, failure, planned, stall }: ReplayTarget,
  rest: Pick<ReplayTask, 'until' | 'exportTo' | 'transcript'>,
): Promise<ReplayResult> {
  const progressLine = new ProgressLine()
  progressLine.showIfSlow(() => `replaying a run of ${file.name}`)
  const printed = new OutputTail()
  const onProgress = (message: ReplayMessage) => {
    if (typeof message !== 'string') return printed.add(message.printed)
    progressLine.clear()
    console.log(message)
  }
  try {
    return await runWithFreshState<ReplayTask, ReplayMessage, ReplayResult>(
      'replay-worker',
      { file, seed, failure, planned, ...rest },
      { stall, onProgress },
    ).finally(() => progressLine.clear())
  } catch (error) {
    // A run that does not end has no transcript.
    for (const line of printed.list()) console.error(quote(line))
    throw error
  }
}

/**
 * Writes the run as an HTML report.
 * @param end the end time, if the run was stopped early
 */
async function writeReplayReport(
  { file, scenario, seed, failure, planned, stall }: ReplayTarget,
  shown: Pick<RenderTask, 'commands' | 'verdict'>,
  end: Pick<Plan, 'until'>,
  report: string,
): Promise<void> {
  const plan = { ...(failure?.plan ?? planned?.plan ?? planOf(scenario, seed!)), ...end }
  const task = {
    file,
    plan,
    property: failure?.property ?? planned?.property ?? null,
    isShrunk: failure !== null && isShrunkPlan(failure, plan),
    ...shown,
  }
  console.log(`\n${await writeReport(task, report, { scenario, stall })}`)
}

function formatNodeStates(nodes: readonly NodeSnapshot[]): string {
  return nodes
    .map(({ id, up, state: text }) => {
      const state = deserialize(text)
      const name = `  ${id}${up ? '' : ' (down)'}`
      const short = shortJson(state, Infinity)
      if (short.length + name.length < 100 || typeof state !== 'object' || state === null)
        return `${name}  ${short}`
      const fields = Object.entries(state).map(
        ([field, value]) => `    ${escapeControlCharacters(field)}: ${shortJson(value, 200)}`,
      )
      return [name, ...fields].join('\n')
    })
    .join('\n')
}
