import { libraryRequire } from '../../../platform/compiler/files.ts'
import type { RunState } from './run-state.ts'

/** All that real code knows of the test runner. vitest and Jest have adapters in the front end. */
export interface TestRunner {
  /** The global object of the test file. */
  readonly globals: typeof globalThis
  /** Whether it loads lightcone before any module of the test. */
  readonly loadsLightconeFirst?: boolean
  readonly hasV8Coverage?: boolean
  /** The class of the errors that the built-in matchers throw, if they are chai's. */
  readonly chaiErrorClass?: unknown
  /** Matches the stack frames in which it reads the real clock without affecting a run. */
  readonly clockFrames?: RegExp
  /** Returns the test file's own copy of a module. */
  require(path: string): unknown
  getModuleCache(): NodeJS.Require['cache']
  /** Sets the timeout of the file's further tests, unless the user has chosen one. */
  replaceDefaultTimeout?(timeoutMs: number): void
  /** Counts the calls of `expect` in the current test. */
  countAssertions(): number
  /** Makes `expect.assertions` apply to one run. All runs of a test pass the same `test`. */
  beginAssertionCount?(run: RunState, test: object): { check(): boolean }
  /** Lists the unsettled `expect(…).resolves` and `.rejects` of the current `simulated` call. */
  listPendingAssertions(): object[]
  /** Removes and returns the `onTestFinished` hooks that runs have registered, latest first. */
  takeFinishHooks(): (() => unknown)[]
}

/** For node:test, mocha and plain scripts, which have no `expect` and no modules of their own. */
export const plainRunner: TestRunner = {
  globals: globalThis,
  require: libraryRequire,
  getModuleCache: () => libraryRequire.cache,
  countAssertions: () => 0,
  listPendingAssertions: () => [],
  takeFinishHooks: () => [],
}

/** An entry point selects the adapter after its imports, so do not read this as a module loads. */
export let testRunner: TestRunner = plainRunner

export function setTestRunner(runner: TestRunner): void {
  testRunner = runner
}
