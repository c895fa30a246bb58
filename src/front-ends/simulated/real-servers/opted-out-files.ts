// Records the test files that have opted out of the hermetic mode. Loading it has no effect on the
// process, unlike the rest of the inline mode, so the project's own setup file can use it everywhere.

import { findCallerFile, listCallerFiles } from '../../../platform/caller-file.ts'
import { jestFile } from '../jest/jest-state.ts'
import { findVitestFile } from '../vitest/vitest-file.ts'

/** Those of vitest and Jest. Weak, because a file of Jest retains its sandbox. */
const files = new WeakSet<object>()

/** Other runners do not tell the current file, so these are the paths of the callers. */
const paths = new Set<string | undefined>()

const findTestFile = () => jestFile ?? findVitestFile()

export function optOutCurrentFile(): void {
  const file = findTestFile()
  if (file === undefined) paths.add(findCallerFile())
  else files.add(file)
}

/** @param mayShareProcess If false, the process has one test file, whose helper may have opted out. */
export function hasCurrentFileOptedOut(mayShareProcess: boolean): boolean {
  const file = findTestFile()
  if (file !== undefined) return files.has(file)
  // A test may call `simulated` through a helper in another file.
  return mayShareProcess ? listCallerFiles().some((path) => paths.has(path)) : paths.size > 0
}
