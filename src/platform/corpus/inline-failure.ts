// The failures that belong to a test: those of inline tests (`simulated()` calls), and of scenarios
// inside a test file. Only the test runner can load their code.

import { basename, dirname, join, resolve, sep } from 'node:path'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { type NamedFailure, readNamedFailure } from './named-replay.ts'
import { isFile, projectFolder } from './project.ts'
import { formatWithVariables, getRunnerVariables, listTestCommand } from './test-command.ts'
import { isToken, parseSearchToken, type SearchToken } from './token.ts'

/** What the environment asks a test to replay. */
export type ReplayRequest = NamedFailure | SearchToken

/** Holds a token, or the path of a saved failure. The test that it belongs to runs only that failure. */
export const replayVariable = 'LIGHTCONE_REPLAY'

/** Holds the number of the step, in the report of a failing test, at which a debugger stops. */
export const stepVariable = 'LIGHTCONE_STEP'

/** The folder of saved failures beside a test file. */
export const defaultCorpusName = '__failures__'

/**
 * A test is named by its file, and a slug of its title that ends in a digest. Returns the
 * name of that file; `null` for the name of a scenario.
 */
export function parseTestFileName(name: string): string | null {
  return /^([^/]+\.[cm]?[jt]sx?)\/(?:[a-z0-9-]+-)?[0-9a-f]{6}$/.exec(name)?.[1] ?? null
}

/** Lists the test in whose folder a failure is, and the one that found it. */
export function listOwnerNames({ path, failure }: ReplayRequest): string[] {
  const folder = path === undefined ? '' : resolve(path).split(sep).slice(-3, -1).join('/')
  return [folder, failure.testCall ?? failure.scenario].filter(
    (name) => parseTestFileName(name) !== null,
  )
}

/**
 * Returns the test file that a failure belongs to, if it is where the failure says. For a file in a
 * default corpus, its folder decides.
 */
export function locateOwnerFile({ path, failure }: ReplayRequest): string | undefined {
  const fileFolder = resolve(path ?? '', '../..')
  const isInCorpus = path !== undefined && basename(dirname(fileFolder)) === defaultCorpusName
  return [
    isInCorpus ? join(fileFolder, '../..', basename(fileFolder)) : undefined,
    failure.testPath && resolve(projectFolder(), failure.testPath),
  ].find((file) => file && isFile(file))
}

/** @throws UsageError if the environment names a failure that cannot be read. */
export function readReplayRequest(): ReplayRequest | null {
  const target = process.env[replayVariable]
  if (!target) return null
  const isEncoded = isToken(target) && !target.endsWith('.json')
  return (isEncoded && parseSearchToken(target)) || readNamedFailure(target)
}

/**
 * Returns the test runner's command that replays a failure alone; `null` if the command line can.
 * @param path The failure's file, or its token.
 */
export function formatTestCommand(failure: FailureRecord, path: string): string | null {
  const { scenario, test, testRunner } = failure
  const named = isToken(path) ? { failure } : { path, failure }
  const [owner] = listOwnerNames(named)
  const hasScenarioFile = failure.testCall !== undefined && failure.testCall !== scenario
  if (owner === undefined || hasScenarioFile) return null
  const fileName = parseTestFileName(owner)!
  const located = locateOwnerFile(named)
  const file = located !== undefined && basename(located) === fileName ? located : fileName
  // A file that was moved still has the former name of its test.
  const name = typeof test === 'string' && owner === scenario ? test : undefined
  const runner = testRunner ?? 'vitest'
  const variables = { [replayVariable]: path, ...getRunnerVariables(runner) }
  return formatWithVariables(variables, listTestCommand({ runner, file, name }))
}
