// What `simulated()` knows of Jest. The environment supplies it, so nothing here loads Jest.

import type { TestRunner } from '../../../real-code/inline/run/test-runner.ts'
import { plainRunner, setTestRunner } from '../../../real-code/inline/run/test-runner.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { RunningTest } from '../running-test.ts'
import { missingPresetMessage } from './entry-loader.ts'

/** A test of a file that has ended, whether or not it has run. */
export interface DeclaredTest {
  readonly name: string
  readonly title: string
  readonly hasPassed: boolean
  /** Whether it has called `simulated`. A concurrent test may have. */
  readonly hasCalled: boolean
}

/** One run of a test file, under any test runner. */
export interface TestFile {
  readonly path: string
  /** `check` gets `null` if the tests are unknown. Its error fails the file. */
  onEnd(check: (tests: readonly DeclaredTest[] | null) => void): void
}

/** A file under vitest or Jest, which say when a test ends. */
export interface RunnerFile extends TestFile {
  /** Calls `check` after the current test and its hooks, if they have passed. Its error fails the test. */
  onTestPassed(check: () => void): void
}

/** The test file that Jest is running. */
export interface JestFile extends RunnerFile, TestRunner {
  /** Also wraps what has replaced a global since the last call, such as fake timers. */
  wrapGlobals(): void
  listRunningTests(): RunningTest[]
}

/** `undefined` outside Jest. */
export let jestFile: JestFile | undefined

export function setJestFile(file: JestFile | undefined): void {
  jestFile = file
  setTestRunner(file ?? plainRunner)
}

/** @throws UsageError if Jest has loaded this module in its sandbox, where `process` is a copy. */
export function refuseJestSandbox(): void {
  if (Symbol.for('jest-native-promise') in globalThis) throw new UsageError(missingPresetMessage)
}
