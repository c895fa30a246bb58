// Collects a test file's calls of `simulated`. Once its tests have ended, reports the saved failures
// that none of them has taken.

import { realpathSync } from 'node:fs'
import {
  listOwnerNames,
  locateOwnerFile,
  parseTestFileName,
  readRequestedFailure,
  replayVariable,
} from '../../../platform/corpus/inline-failure.ts'
import { formatFailureName, type NamedFailure } from '../../../platform/corpus/named-replay.ts'
import { isFile, projectFolder } from '../../../platform/corpus/project.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import type { DiagnosticLevels } from '../../../simulator/kernel/diagnostics.ts'
import { getErrorMessage, UsageError } from '../../../simulator/kernel/errors.ts'
import { reportDiagnostics } from '../../testing/report-diagnostics.ts'
import { type DeclaredTest, jestFile, type TestFile } from '../jest/jest-state.ts'
import { findJobChannel } from '../jobs/job-messages.ts'
import { identifyTestRunner } from '../scheduling/test-runners.ts'
import { findVitestFile } from '../vitest/vitest-file.ts'
import type { FailureFiles } from './failure-files.ts'
import { findOrphanedFailures } from './orphaned-failures.ts'
import { ProjectFiles } from '../../testing/project-files.ts'

interface Call {
  readonly files: FailureFiles
  readonly levels: DiagnosticLevels | undefined
}

const callsByFile = new WeakMap<TestFile, Call[]>()
let processFile: TestFile | undefined

export function registerCall(files: FailureFiles, levels: DiagnosticLevels | undefined): void {
  const file = jestFile ?? findVitestFile() ?? getProcessFile()
  watchTestFile(file).push({ files, levels })
}

/** Returns the list of the file's calls. */
export function watchTestFile(file: TestFile): Call[] {
  return getOrCreate(callsByFile, file, () => {
    const calls: Call[] = []
    file.onEnd((tests) => checkFile(file.path, calls, tests))
    return calls
  })
}

/** If a filter names a test that has been renamed, nothing calls `simulated`. */
export function watchForSkippedReplay(): void {
  if (!process.env[replayVariable] || findJobChannel() || jestFile) return
  watchTestFile(findVitestFile() ?? getProcessFile())
}

/** Under other test runners, the tests are known to have ended only when their process does. */
function getProcessFile(): TestFile {
  processFile ??= {
    path: process.argv[1] ?? '',
    onEnd(check) {
      const listener = () => {
        try {
          check(null)
        } catch (error) {
          console.error(getErrorMessage(error))
          process.exitCode ||= 1
        }
      }
      process.once('exit', listener)
      // By now, mocha has added a listener that sets the exit code, and this one must follow it.
      process.once('beforeExit', () => process.off('exit', listener).once('exit', listener))
    },
  }
  return processFile
}

function checkFile(
  path: string,
  registered: readonly Call[],
  tests: readonly DeclaredTest[] | null,
): void {
  const calls = registered.map(({ files }) => files)
  const paths = tests === null ? [...new Set(calls.map(({ testFile }) => testFile))] : [path]
  const notes = paths.flatMap((each) => findOrphanedFailures({ path: each, calls, tests }))
  reportDiagnostics({ diagnostics: mergeLevels(registered) }, notes)
  // Under `node --test`, a shared module may call `simulated` in the process of each test file.
  const isOneFile = tests !== null || process.env.NODE_TEST_CONTEXT
  const testFiles = isOneFile ? [path] : [...paths, ...listStartedOwners(path)]
  for (const each of testFiles) requireRequestTaken(each, calls)
}

/** Lists the requested failure's file if this process was started for it. It may have made no call. */
function listStartedOwners(script: string): string[] {
  const requested = readRequestedFailure()
  const owner = requested && locateOwnerFile(requested)
  const started = identifyTestRunner() === 'mocha' ? process.argv.slice(2) : [script]
  return started.filter(
    (path) => owner && isFile(path) && realpathSync(path) === realpathSync(owner),
  )
}

/** A note on the whole file has the level that any of its tests sets for its code. */
function mergeLevels(calls: readonly Call[]): DiagnosticLevels {
  if (calls.every(({ levels }) => levels === 'off')) return 'off'
  return Object.fromEntries(
    calls.flatMap(({ levels }) => (isObject(levels) ? Object.entries(levels) : [])),
  )
}

/** @throws UsageError if neither this test file nor another can take the requested failure. */
function requireRequestTaken(path: string, calls: readonly FailureFiles[]): void {
  if (calls.some(({ hasTakenRequest }) => hasTakenRequest)) return
  const requested = readRequestedFailure()
  if (requested === null || mayBelongElsewhere(requested, path)) return
  throw new UsageError(
    `No test took the ${formatFailureName(requested)}, which ${replayVariable} names. It belongs to ${listOwnerNames(requested)[0]}, and that test was skipped, renamed or removed. To run the failure in another test, pass it as that test's option replay.`,
  )
}

function mayBelongElsewhere(requested: NamedFailure, path: string): boolean {
  const owner = locateOwnerFile(requested)
  if (owner !== undefined) return realpathSync(owner) !== realpathSync(path)
  const fileNames = listOwnerNames(requested).map((name) => parseTestFileName(name)!)
  const project = new ProjectFiles(projectFolder(), Infinity)
  return fileNames.flatMap((name) => project.find(name)).some((other) => other !== path)
}
