// The saved failures of inline tests (`simulated()` calls). Only the test runner can load their code.

import { resolve, sep } from 'node:path'
import type { FailureRecord } from '../explore/replay/failure-record.ts'
import { UsageError } from '../simulator/kernel/errors.ts'
import { formatFailureName, type NamedFailure, readNamedFailure } from './named-replay.ts'
import { packageRunner, quoteShellArgument } from './shell-command.ts'

/** Holds a token, or the path of a saved failure. The test that it belongs to runs only that failure. */
export const replayVariable = 'LIGHTCONE_REPLAY'

/** Holds the number of the step, in the report of a failing test, at which a debugger stops. */
export const stepVariable = 'LIGHTCONE_STEP'

/** The folder of saved failures beside a test file. */
export const defaultCorpusName = '__failures__'

/**
 * An inline test is named by its file, and a slug of its title that ends in a digest. Returns the
 * name of that file; `null` for the name of a scenario.
 */
export function parseTestFileName(name: string): string | null {
  return /^([^/]+\.[cm]?[jt]sx?)\/(?:[a-z0-9-]+-)?[0-9a-f]{6}$/.exec(name)?.[1] ?? null
}

/** Lists the inline test in whose folder a failure is, and the one that found it. */
export function listOwnerNames({ path, failure }: NamedFailure): string[] {
  const folder = path === undefined ? '' : resolve(path).split(sep).slice(-3, -1).join('/')
  return [folder, failure.scenario].filter((name) => parseTestFileName(name) !== null)
}

/**
 * Returns the failure of an inline test that the environment names, if any.
 * @throws UsageError if it cannot be read, or is that of a scenario and no step is requested.
 */
export function readRequestedFailure(): NamedFailure | null {
  const target = process.env[replayVariable]
  if (!target) return null
  const named = readNamedFailure(target)
  if (listOwnerNames(named).length > 0) return named
  if (process.env[stepVariable]) return null
  throw new UsageError(
    `${replayVariable} is for inline tests, but the ${formatFailureName(named)} is of the scenario '${named.failure.scenario}'. Pass it to lightcone replay, or to toUphold as the option ${named.path === undefined ? 'token' : 'replay'}.`,
  )
}

/** Returns the failure of a scenario that the environment names together with a step, if any. */
export function readDebuggedFailure(): NamedFailure | null {
  const target = process.env[stepVariable] && process.env[replayVariable]
  const named = target ? readNamedFailure(target) : null
  return named && listOwnerNames(named).length === 0 ? named : null
}

/**
 * Returns the test runner's command that replays a failure alone; `null` if it is not an inline test's.
 * @param path The failure's file, or its token.
 */
export function formatTestCommand(failure: FailureRecord, path: string): string | null {
  const { scenario, test, testRunner } = failure
  const [owner] = listOwnerNames({ path, failure })
  if (owner === undefined) return null
  const file = parseTestFileName(owner)!
  // A file that was moved still has the former name of its test.
  const name = typeof test === 'string' && owner === scenario ? test : undefined
  const words = listRunnerArguments(testRunner === 'jest' ? 'jest' : 'vitest', file, name)
  return formatWithVariables({ [replayVariable]: path }, [packageRunner, ...words])
}

/** Lists a test runner, and the arguments that select a file and perhaps one of its tests. */
export function listRunnerArguments(
  runner: 'vitest' | 'jest',
  file: string,
  test: string | undefined,
): string[] {
  const filter = test === undefined ? [] : ['-t', test.replace(/^-|[\\^$.*+?()[\]{}|]/g, '\\$&')]
  return [runner, ...(runner === 'vitest' ? ['run'] : []), file, ...filter]
}

/** Formats a command with environment variables that apply to it alone. */
export function formatWithVariables(
  variables: Readonly<Record<string, string>>,
  words: readonly string[],
): string {
  const entries = Object.entries(variables)
  const command = words.map((word) => quoteShellArgument(word)).join(' ')
  if (process.platform !== 'win32')
    return [
      ...entries.map(([name, value]) => `${name}=${quoteShellArgument(value)}`),
      command,
    ].join(' ')
  return [
    ...entries.map(([name, value]) => `$env:${name}='${value}'`),
    command,
    ...entries.map(([name]) => `$env:${name}=''`),
  ].join('; ')
}
