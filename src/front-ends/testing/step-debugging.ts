// Stops a debugger at the step that the environment names, for the report of any kind of test.

import type { SummaryStep } from '../../failures/explain/summary/row.ts'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { findCurrentTest } from '../../platform/corpus/current-test.ts'
import { replayVariable, stepVariable } from '../../platform/corpus/inline-failure.ts'
import { formatPath, projectFolder } from '../../platform/corpus/project.ts'
import { writeReplayFile } from '../../platform/corpus/replay-argument.ts'
import {
  formatWithVariables,
  getRunnerVariables,
  listTestCommand,
  type TestSelection,
} from '../../platform/corpus/test-command.ts'
import { encodeToken } from '../../platform/corpus/token.ts'
import { isDebugging } from '../../platform/processes/debugging.ts'
import { muteBreakpoints } from '../../platform/runner/debugger/muting.ts'
import type { LocatedSteps } from '../../platform/runner/debugger/step-methods.ts'
import {
  describeStop,
  parseStepNumber,
  suggestStep,
} from '../../platform/runner/debugger/step-request.ts'
import { toOperand } from '../../platform/shell-command.ts'

interface CommandOptions {
  /** The shrunk failure, if the test by itself might report other steps next time. */
  readonly failure?: FailureRecord | undefined
}

/** @throws UsageError if the variable is set to anything but the number of a step. */
export function readRequestedStep(): number | undefined {
  const text = process.env[stepVariable]
  return text ? parseStepNumber(text, stepVariable) : undefined
}

/** If a step is requested, keeps all runs but the one of that step from hitting breakpoints. */
export function muteUntilRequestedStep(): void {
  if (readRequestedStep() !== undefined) muteBreakpoints()
}

/** Turns off vitest's timeout for the tests that are declared from now on, if a replay may pause. */
export function liftTimeoutForDebugger(): void {
  if (isDebugging() && (process.env[stepVariable] || process.env[replayVariable]))
    Reflect.get(globalThis, '__vitest_index__')?.vi.setConfig({ testTimeout: 0 })
}

/** Call it when a test passes. */
export function noteUnusedStep(title: string): void {
  if (readRequestedStep() !== undefined)
    process.stderr.write(
      `lightcone: '${title}' reports no failure, so ${stepVariable} stops nothing in it.\n`,
    )
}

/** Says how to request a step, or else what has become of the request. */
export function formatStepNote(located: LocatedSteps, options: CommandOptions = {}): string {
  const { failure } = options
  const test = findCurrentTest()
  const requested = readRequestedStep()
  const given = process.env[replayVariable]
  if (requested === undefined && given) return formatStepHint(located.steps, 'your command')
  const number = requested ?? suggestStep(located.steps)
  const replay = given || (failure && writeShrunkFailure(failure))
  const variables = {
    [stepVariable]: `${number}`,
    ...(replay && { [replayVariable]: replay }),
    ...(test && getRunnerVariables(test.runner)),
  }
  return requested === undefined
    ? `To debug a step: ${formatWithVariables(variables, listCommand(test))}`
    : describeStop(number, located, formatWithVariables(variables, listAttachCommand(test)))
}

/** @param command Names a command that the reader already has. */
export function formatStepHint(steps: readonly SummaryStep[], command: string): string {
  return `To debug a step, put its number before ${command}: ${stepVariable}=${suggestStep(steps)}`
}

function writeShrunkFailure(failure: FailureRecord): string {
  const record = { ...failure, isShrunk: true } as const
  return writeReplayFile(encodeToken(record), projectFolder(), () => record)
}

/** Under other runners, it repeats the command of this process. */
function listCommand(test: TestSelection | undefined): string[] {
  if (test) return listTestCommand(test)
  const [, script, ...args] = process.argv
  return ['node', ...process.execArgv, ...(script ? [toOperand(formatPath(script))] : []), ...args]
}

function listAttachCommand(test: TestSelection | undefined): string[] {
  const command = listCommand(test)
  if (test?.runner === 'vitest') return [...command, '--inspect-brk', '--no-file-parallelism']
  const args = test
    ? ['node_modules/jest/bin/jest.js', ...command.slice(2), '--runInBand']
    : command.slice(1)
  return ['node', '--inspect-wait', ...args]
}
