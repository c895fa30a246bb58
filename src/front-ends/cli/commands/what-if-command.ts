// `replay --without` and `--inject`: reruns a seed or saved failure with a modified plan (the run's
// inputs), and compares it with the original.

import type { WhatIf } from '../../../failures/plans/what-if.ts'
import { createReplayArgument } from '../../../platform/corpus/replay-argument.ts'
import { runWithFreshState } from '../../../platform/runner/threads/thread-task.ts'
import type { WhatIfResult, WhatIfTask } from '../../../platform/runner/workers/what-if-worker.ts'
import { formatCommand } from '../../../platform/shell-command.ts'
import { listRunDiagnostics } from '../../../search/campaign/batch-diagnostics.ts'
import { decideRun } from '../../../search/campaign/verdict.ts'
import { describeTimedFault } from '../../../simulator/faults/describe.ts'
import type { TimedFault } from '../../../simulator/faults/fault.ts'
import { parseFault, parseTimedFault } from '../../../simulator/faults/parse.ts'
import { formatDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { parseTime } from '../../../simulator/kernel/time.ts'
import { type ExitCode, exitCodesByVerdict } from '../exit-codes.ts'
import type { ReplayTarget } from '../options/run-selection.ts'
import { colorize } from '../output/colors.ts'
import { console } from '../output/console.ts'
import { formatDivergence } from '../output/divergence-text.ts'
import { abbreviateScript, describeViolation, formatRunSummary } from '../output/explained-run.ts'

export interface WhatIfOptions {
  /** The entries to remove, such as `fault#2` or a node. */
  readonly without: readonly string[]
  /** The times of the injected faults that do not state their own. */
  readonly at: readonly string[]
  readonly inject: readonly string[]
}

/**
 * Parses `--without`, `--inject` and `--at` into a plan change.
 * @throws UsageError if a fault is malformed or has no time.
 */
export function parseWhatIf({ without, at, inject }: WhatIfOptions): WhatIf {
  const times = at.map(parseTime)
  const untimed = inject.filter((text) => !hasTime(text))
  const timesMatch = times.length === untimed.length || (times.length === 1 && untimed.length > 0)
  if (!timesMatch)
    throw new UsageError(
      `Expected a time for each fault, such as --at 300ms --inject "crash n1", got ${times.length} --at for ${untimed.length} --inject without a time.`,
    )
  let next = 0
  const toTimedFault = (text: string): TimedFault => {
    if (hasTime(text)) return parseTimedFault(text)
    return { at: times.length === 1 ? times[0]! : times[next++]!, fault: parseFault(text) }
  }
  return { without, inject: inject.map(toTimedFault) }
}

/** Whether a fault's text includes its time, as in script lines, transcript lines and JSON. */
function hasTime(text: string): boolean {
  return /^\s*(at |fault#|! |\{.*"at":)/.test(text)
}

/**
 * Prints whether the modified plan still fails, and where it diverges from the original run
 * (`difference.divergence`).
 */
export async function runWhatIf(
  { file, scenario, seed, failure, planned, stall }: ReplayTarget,
  change: WhatIf,
): Promise<ExitCode> {
  const task = { file, seed, failure, planned, change }
  const result = await runWithFreshState<WhatIfTask, never, WhatIfResult>('what-if-worker', task, {
    stall,
  })
  const { previousViolations, run, script, dueFaults, difference, token } = result
  const violated = run.violations.map(({ property }) => property)
  const { verdict, diagnostics } = decideRun(
    scenario,
    run.verdict,
    listRunDiagnostics(scenario, run),
  )
  // A violation may end the run before the other properties are decided.
  const reason = violated.length > 0 ? ', which violates another property' : ''
  const changes = [
    ...change.without.map((part) => `without ${part}`),
    ...change.inject.map(describeTimedFault),
  ]
  console.log(
    [
      `What if: ${changes.join(', ')}`,
      '',
      ...previousViolations
        .filter((name) => !violated.includes(name))
        .map((name) =>
          verdict === 'passed'
            ? colorize('green', `✓ '${name}' holds in the changed run.`)
            : colorize('yellow', `? '${name}' is undecided in the changed run${reason}.`),
        ),
      ...run.violations.flatMap((violation) => describeViolation(violation)),
      formatRunSummary(run),
      ...diagnostics.map(formatDiagnostic),
      '',
      ...(difference === null
        ? ['It is the same run.']
        : [difference.message, '', ...formatDivergence(difference.divergence, 'old', 'new')]),
      '',
      `The script then:\n${abbreviateScript(script, dueFaults).replace(/^/gm, '  ')}`,
      ...(token === null
        ? []
        : ['', `To replay that:\n  ${formatCommand('replay', createReplayArgument(token))}`]),
    ].join('\n'),
  )
  return exitCodesByVerdict[verdict]
}
