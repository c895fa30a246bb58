import { loadSingleScenario } from '../../../platform/runner/loader/scenario-loader.ts'
import { runWithFreshState } from '../../../platform/runner/threads/thread-task.ts'
import type {
  ComparedRun,
  DiffResult,
  DiffTask,
} from '../../../platform/runner/workers/diff-worker.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { formatTime, parseTime } from '../../../simulator/kernel/time.ts'
import { type ExitCode, exitCodes } from '../exit-codes.ts'
import { inRegionOfFailure } from '../options/failure-region.ts'
import { parseSavedFailure, recordGuidedRun } from '../options/run-selection.ts'
import { console } from '../output/console.ts'
import { formatDivergence } from '../output/divergence-text.ts'
import { describeShrunkSeed } from '../output/explained-run.ts'

interface DiffCommandOptions {
  /** The number of transcript lines to show around the divergence. */
  readonly context: string
  readonly json?: true
  /** Watchdog timeout for one handler, such as `10s`. */
  readonly stall: string
}

/** `lightcone diff`: compares two runs of a scenario up to their first divergence. */
export async function diffCommand(
  name: string,
  a: string,
  b: string,
  options: DiffCommandOptions,
): Promise<ExitCode> {
  const loaded = await loadSingleScenario(name)
  const { file } = loaded
  const stall = parseTime(options.stall) / 1000
  const parseComparedRun = async (argument: string): Promise<ComparedRun> => {
    const failure = parseSavedFailure(argument) ?? (await recordGuidedRun(loaded, argument, stall))
    return failure ? { failure } : { seed: argument }
  }
  const task = {
    file,
    a: await parseComparedRun(a),
    b: await parseComparedRun(b),
    context: parseContextLines(options.context),
    needsJson: options.json ?? false,
  }
  const result = await inRegionOfFailure([a, b], () =>
    runWithFreshState<DiffTask, never, DiffResult>('diff-worker', task, { stall }),
  )
  console.log(result.json ?? formatDiff(a, b, result))
  if (!options.json)
    for (const run of [task.a, task.b])
      for (const note of describeShrunkSeed('seed' in run ? run.seed : null))
        console.log(`\n${note}`)
  return exitCodes.ok
}

function parseContextLines(context: string): number {
  if (/^\d{1,6}$/.test(context)) return Number(context)
  throw new UsageError(`Expected --context to be a number of lines, such as 5, got '${context}'.`)
}

function formatDiff(nameA: string, nameB: string, result: DiffResult): string {
  const { a, b, onlyA, onlyB, difference } = result
  const lines = [`A: ${formatRunSummary(nameA, a)}`, `B: ${formatRunSummary(nameB, b)}`, '']
  if (onlyA.length + onlyB.length > 0)
    lines.push(
      'Their scripts differ:',
      ...formatScriptLines('A', onlyA),
      ...formatScriptLines('B', onlyB),
      '',
    )
  if (difference === null) lines.push('They are the same run.')
  else lines.push(difference.message, '', ...formatDivergence(difference.divergence, 'A', 'B'))
  return lines.join('\n')
}

/** A script lists a run's faults and operations, one per line. Longer ones are truncated. */
const MAX_SCRIPT_LINES = 12

function formatScriptLines(name: string, lines: readonly string[]): string[] {
  const shown = lines.length > MAX_SCRIPT_LINES ? lines.slice(0, MAX_SCRIPT_LINES - 1) : lines
  const omitted = lines.length - shown.length
  return [
    ...shown.map((line) => `  only ${name}  ${line}`),
    ...(omitted > 0 ? [`  only ${name}  … and ${pluralize(omitted, 'more line')}`] : []),
  ]
}

function formatRunSummary(
  name: string,
  { verdict, violations, events, endedAt, hash }: DiffResult['a'],
): string {
  const outcome =
    violations.length > 0
      ? `violates ${violations.map(({ property }) => property).join(', ')}`
      : verdict
  // A replay token, which starts like `lc1_`, is abbreviated.
  const label = /^lc\d_/.test(name)
    ? `${name.slice(0, 12)}…`
    : /^-?\d+$/.test(name)
      ? `seed ${name}`
      : name
  return `${label}: ${outcome} after ${formatTime(endedAt)}, ${pluralize(events, 'event')}, hash ${hash}`
}
