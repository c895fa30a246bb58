// Collects a test file's calls of `simulated`. Once its tests have ended, reports the saved failures
// that none of them has taken.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import type { DiagnosticLevels } from '../../../simulator/kernel/diagnostics.ts'
import { reportDiagnostics } from '../../testing/report-diagnostics.ts'
import { onTestFileEnd } from '../../testing/test-file-end.ts'
import { type DeclaredTest, jestFile, type TestFile } from '../jest/jest-state.ts'
import { findVitestFile } from '../vitest/vitest-file.ts'
import type { FailureFiles } from './failure-files.ts'
import { findOrphanedFailures } from './orphaned-failures.ts'

interface Call {
  readonly files: FailureFiles
  readonly levels: DiagnosticLevels | undefined
}

const callsByFile = new WeakMap<TestFile, Call[]>()

/** Under other test runners, the tests are unknown. */
const processFile: TestFile = { path: '', onEnd: (check) => onTestFileEnd(() => check(null)) }

export function registerCall(files: FailureFiles, levels: DiagnosticLevels | undefined): void {
  const file = jestFile ?? findVitestFile() ?? processFile
  const calls: Call[] = getOrCreate(callsByFile, file, () => {
    file.onEnd((tests) => checkFile(file.path, calls, tests))
    return []
  })
  calls.push({ files, levels })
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
}

/** A note on the whole file has the level that any of its tests sets for its code. */
function mergeLevels(calls: readonly Call[]): DiagnosticLevels {
  if (calls.every(({ levels }) => levels === 'off')) return 'off'
  return Object.fromEntries(
    calls.flatMap(({ levels }) => (isObject(levels) ? Object.entries(levels) : [])),
  )
}
