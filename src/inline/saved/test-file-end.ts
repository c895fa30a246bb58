// Collects a test file's calls of `simulated`. Once its tests have ended, reports the saved failures
// that none of them has taken.

import { realpathSync } from 'node:fs'
import { basename } from 'node:path'
import {
  listOwnerNames,
  locateOwnerFile,
  parseTestFileName,
  readRequestedFailure,
  replayVariable,
} from '../../corpus/inline-failure.ts'
import { formatFailureName, type NamedFailure } from '../../corpus/named-replay.ts'
import { projectFolder } from '../../corpus/project.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { isObject } from '../../simulator/data/kind.ts'
import type { DiagnosticLevels } from '../../simulator/kernel/diagnostics.ts'
import { getErrorMessage, UsageError } from '../../simulator/kernel/errors.ts'
import { reportDiagnostics } from '../../testing/report-diagnostics.ts'
import { type DeclaredTest, jestFile, type TestFile } from '../jest/jest-state.ts'
import { findJobChannel } from '../jobs/job-messages.ts'
import { findVitestFile } from '../vitest/vitest-file.ts'
import type { FailureFiles } from './failure-files.ts'
import { findOrphanedFailures } from './orphaned-failures.ts'
import { ProjectFiles } from './project-files.ts'

interface Call {
  readonly files: FailureFiles
  readonly levels: DiagnosticLevels | undefined
}

const callsByFile = new WeakMap<TestFile, Call[]>()
let processFile: TestFile | undefined

export function registerCall(files: FailureFiles, levels: DiagnosticLevels | undefined): void {
  const file = jestFile ?? findVitestFile() ?? getProcessFile(files.testFile)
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
  const file = process.env[replayVariable] && !findJobChannel() && findVitestFile()
  if (file) watchTestFile(file)
}

/** Under other test runners, the tests are known to have ended only when their process does. */
function getProcessFile(path: string): TestFile {
  processFile ??= {
    path,
    onEnd: (check) =>
      process.once('beforeExit', () => {
        try {
          check(null)
        } catch (error) {
          console.error(getErrorMessage(error))
          // mocha sets the exit code in a listener of its own.
          process.once('exit', () => (process.exitCode ||= 1))
        }
      }),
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
  const testFiles = tests === null && process.env.NODE_TEST_CONTEXT ? [process.argv[1]!] : paths
  for (const each of testFiles) requireRequestTaken(each, calls)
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
  const project = new ProjectFiles(projectFolder())
  if (fileNames.flatMap((name) => project.find(name)).some((other) => other !== path)) return true
  return !project.isComplete && !fileNames.includes(basename(path))
}
