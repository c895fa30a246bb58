// Stops a debugger at the step that the environment names, for the report of any kind of test.

import { replayVariable, stepVariable } from '../../platform/corpus/inline-failure.ts'
import {
  formatWithVariables,
  listTestCommand,
  type TestSelection,
} from '../../platform/corpus/test-command.ts'
import { isDebugging } from '../../platform/processes/debugging.ts'
import { muteBreakpoints } from '../../platform/runner/debugger/muting.ts'
import type { LocatedSteps } from '../../platform/runner/debugger/step-methods.ts'
import {
  describeStop,
  parseStepNumber,
  suggestStep,
} from '../../platform/runner/debugger/step-request.ts'

/** @throws UsageError if the variable is set to anything but the number of a step. */
export function readRequestedStep(): number | undefined {
  const text = process.env[stepVariable]
  return text ? parseStepNumber(text, stepVariable) : undefined
}

/**
 * If a step or a replay is requested, keeps all runs but the reported one from hitting breakpoints.
 * Returns a function that restores the previous setting.
 * @param replay The test's option of that name.
 */
export function muteIfReplaying(replay?: string): () => void {
  return muteBreakpoints(Boolean(readRequestedStep() ?? replay ?? process.env[replayVariable]))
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

/**
 * Says how to request a step, or else what has become of the request.
 * @param variables Those of the command that repeats the failure.
 */
export function formatStepNote(
  located: LocatedSteps,
  test: TestSelection,
  variables: Readonly<Record<string, string>>,
): string {
  const requested = readRequestedStep()
  const number = requested ?? suggestStep(located.steps)
  const format = (command: readonly string[]) =>
    formatWithVariables({ [stepVariable]: `${number}`, ...variables }, command)
  if (requested !== undefined) return describeStop(number, located, format(listAttachCommand(test)))
  return replayVariable in variables
    ? `put ${stepVariable}=${number} before that command`
    : format(listTestCommand(test))
}

function listAttachCommand(test: TestSelection): string[] {
  const command = listTestCommand(test)
  if (test.runner === 'vitest') return [...command, '--inspect-brk', '--no-file-parallelism']
  if (test.runner === 'mocha') return [...command, '--inspect-brk']
  const args =
    test.runner === 'jest'
      ? ['node_modules/jest/bin/jest.js', ...command.slice(2), '--runInBand']
      : command.slice(1)
  return ['node', '--inspect-wait', ...args]
}
