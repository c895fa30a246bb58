// Reads vitest's worker state without importing vitest, so that other test runners work too.

import { isBuiltin } from 'node:module'
import { normalize } from 'node:path'
import { callCounts, getTitle, identifyAttempt } from '../../../platform/corpus/current-test.ts'
import { libraryRoot } from '../../../platform/package-paths.ts'
import { readCode } from '../../../simulator/data/source-text.ts'
import { jestFile } from '../jest/jest-state.ts'
import type { RunningTest } from '../running-test.ts'

/** The parts of a vitest file, suite or test that are used here. */
export interface Task {
  readonly id: string
  readonly mode: string
  readonly type: string
  readonly name: string
  readonly concurrent?: boolean
  readonly fails?: boolean
  readonly suite?: Task
  readonly file?: Task & { readonly filepath: string }
  readonly tasks?: readonly Task[]
  readonly result?: {
    state: string
    /** Set by `context.skip`. */
    pending?: boolean
    retryCount?: number
    repeatCount?: number
    errors?: { message: string }[]
  }
  /** The asynchronous assertions that vitest waits for at the end of the test. */
  promises?: object[] | undefined
  /** The user's hooks, and a check for each asynchronous assertion that it was awaited. */
  onFinished?: ((context: unknown) => unknown)[] | undefined
  /** `_local` is set once the test has read its own `expect`. */
  readonly context?: {
    readonly _local?: boolean
    readonly expect: Expect
    readonly signal: AbortSignal
  }
}

interface PollDefaults {
  readonly interval?: number
  readonly timeout?: number
}

interface WorkerContext {
  readonly workerId: number
  readonly environment: object
  readonly providedContext: object
}

interface Worker {
  readonly current?: Task
  readonly filepath?: string
  readonly ctx: WorkerContext & { readonly files: readonly { readonly filepath: string }[] }
  readonly rpc: Readonly<Record<string, (...args: unknown[]) => Promise<unknown>>>
  readonly config?: {
    readonly snapshotOptions: object
    readonly testTimeout: number
    readonly coverage?: { readonly enabled?: boolean; readonly provider?: string }
    readonly expect?: { readonly poll?: PollDefaults }
  }
  readonly evaluatedModules?: { readonly idToModuleMap?: ReadonlyMap<string, { file: string }> }
}

export function getWorker(): Worker | undefined {
  return (globalThis as { __vitest_worker__?: Worker }).__vitest_worker__
}

function getCurrentTask(): Task | undefined {
  return getWorker()?.current
}

/**
 * Whether any module may have been loaded so far, apart from the test file, vitest, lightcone and
 * the built-in modules. True outside vitest, where that is unknown.
 */
export function mayHaveLoadedUserModules(): boolean {
  const { filepath, evaluatedModules } = getWorker() ?? {}
  if (evaluatedModules?.idToModuleMap === undefined) return true
  return [...evaluatedModules.idToModuleMap.values()].some(
    ({ file }) =>
      file !== filepath &&
      !isBuiltin(file) &&
      !normalize(file).startsWith(libraryRoot) &&
      !/\/node_modules\/(?:vitest|@vitest|lightcone)\//.test(file),
  )
}

export function isAnyVitestCoverageOn(): boolean {
  return getWorker()?.config?.coverage?.enabled === true
}

/** Replaces vitest's default timeout of 5 s for the tests that this file declares from now on. */
export function replaceDefaultTimeout(testTimeout: number): void {
  if (getWorker()?.config?.testTimeout === 5_000) findVitestExports()?.vi.setConfig({ testTimeout })
}

interface VitestExports {
  readonly vi: {
    fn(): unknown
    isFakeTimers(): boolean
    useRealTimers(): unknown
    setConfig(config: { readonly testTimeout: number }): void
  }
  readonly TestRunner: {
    readonly prototype: object
    readonly getSuiteHooks: (suite: Task) => { readonly afterAll: (() => void)[] }
  }
  readonly chai?: { readonly AssertionError: unknown }
}

/** Returns `vi` and `chai`; `undefined` outside vitest. */
export function findVitestExports(): VitestExports | undefined {
  return Reflect.get(globalThis, '__vitest_index__')
}

/** The global in which vitest and Jest keep their matchers. */
const matchersKey = Symbol.for('$$jest-matchers-object')

/** What another worker needs in order to run only one test, as plain data. */
export interface RepeatableTest {
  readonly title: string
  readonly config: { readonly snapshotOptions: object; readonly maxWorkers?: number }
  readonly context: WorkerContext & { readonly files: readonly object[] }
}

/** Returns `null` unless a test has just made its first call of `simulated`. */
export function describeCurrentTest(): RepeatableTest | null {
  const { current: test, ctx, config: ownConfig } = getWorker()!
  if (test === undefined || callCounts.get(test)?.get(identifyAttempt(test)) !== 1) return null
  const { workerId, environment, providedContext } = ctx
  const file = ctx.files.find(({ filepath }) => filepath === test.file!.filepath)
  const config = {
    ...ownConfig,
    inspector: { enabled: false },
    // Each worker loads these two itself.
    diffOptions: undefined,
    snapshotOptions: { ...ownConfig!.snapshotOptions, snapshotEnvironment: undefined },
  }
  const files = [{ ...file, testIds: [test.id] }]
  return {
    title: getTitle(test),
    config,
    context: { workerId, environment, providedContext, files },
  }
}

/** Calls a method of vitest's main process. */
export function callVitest(method: string, args: readonly unknown[]): Promise<unknown> {
  return getWorker()!.rpc[method]!(...args)
}

/** Returns `undefined` outside vitest. */
export function listVitestTests(): RunningTest[] | undefined {
  if (getWorker() === undefined) return undefined
  const tests = listCurrentTests()
  if (tests.length === 0) {
    // A `beforeAll` hook has no signal, but its timeout fails the suite.
    const suite = getCurrentTask()
    const hasFailed = () => suite?.result?.state === 'fail'
    const getStatus = () => (hasFailed() ? 'cancelled' : 'running')
    return hasFailed() ? [] : [{ deadline: Infinity, getStatus }]
  }
  return tests.map((test) => {
    const attempt = identifyAttempt(test)
    // After a timeout, the signal stays aborted in the test's later hooks and attempts.
    const wasAborted = test.context?.signal.aborted
    const getStatus = () => {
      const isRunning = test.result?.state === 'run' && identifyAttempt(test) === attempt
      if (test.context?.signal.aborted && !(wasAborted && isRunning)) return 'cancelled'
      return isRunning ? 'running' : 'ended'
    }
    return { deadline: Infinity, getStatus }
  })
}

/** The tests to which vitest may attribute the assertions of the current `simulated` call. */
let testsInRun: readonly Task[] = []

/**
 * Runs `work`, and makes vitest forget the `expect(…).resolves` and `.rejects` begun in it. A run
 * that is cut short, or a crash, abandons them, and vitest would wait for them for ever.
 */
export function forgetAsyncAssertions<Result>(work: () => Result): Result {
  // After a failure of `expect.soft`, a test counts as failed although it is still running.
  const current = getCurrentTask()
  const hasFailed = current?.type === 'test' && current.result?.state === 'fail'
  testsInRun = [...listCurrentTests(), ...(hasFailed ? [current] : [])]
  const restorers = testsInRun.map((test) => {
    const { promises, onFinished } = test
    Object.assign(test, { promises: [], onFinished: [] })
    return () => Object.assign(test, { promises, onFinished })
  })
  try {
    return work()
  } finally {
    for (const restore of restorers) restore()
    testsInRun = []
  }
}

/**
 * Runs `work`, and removes the errors that it adds to the current test without throwing, as
 * `expect.soft` does. Also returns whether there were any.
 */
export function discardSoftFailures<Result>(work: () => Result): [Result, hasFailed: boolean] {
  const result = getCurrentTask()?.result
  if (result === undefined) return [work(), false]
  const { state, errors } = result
  result.errors = []
  try {
    return [work(), result.errors.length > 0]
  } finally {
    Object.assign(result, { state, errors })
  }
}

export function listPendingAssertions(): object[] {
  return testsInRun.flatMap(({ promises }) => promises ?? [])
}

export function takeFinishHooks(): (() => unknown)[] {
  return testsInRun.flatMap(({ onFinished = [], context }) =>
    onFinished
      .splice(0)
      .filter((hook) => !isAwaitCheck(hook))
      .map((hook) => () => hook(context))
      .reverse(),
  )
}

/**
 * Recognizes the hook with which vitest reports an assertion that was not awaited. The message alone
 * could be in a hook of the user's, which vitest does not wrap if it has no timeout.
 */
function isAwaitCheck(hook: object): boolean {
  return (
    /^\(\)=>\{if\(!(?:awaited|resolved)\)/.test(readCode(hook)) &&
    String(hook).includes('was not awaited')
  )
}

/** What vitest and Jest record for an `expect` in the current test. */
export interface ExpectState {
  assertionCalls: number
  readonly expectedAssertionsNumber?: number | null
  /** Jest has the error for a wrong number, and vitest a function that creates it. */
  readonly expectedAssertionsNumberError?: Error | null
  readonly expectedAssertionsNumberErrorGen?: (() => Error) | null
  readonly isExpectingAssertions?: boolean
  readonly isExpectingAssertionsError?: Error | null
  readonly snapshotState?: { readonly environment?: object }
}

export interface Expect {
  (value: unknown, message?: string): object
  /** Returns the state itself, not a copy. */
  getState(): ExpectState
  setState(state: object): void
}

/** Lists the global `expect`, and those that running tests have taken from their context. */
export function listExpects(tests: readonly Task[] = listCurrentTests()): Expect[] {
  const locals = tests.map(({ context }) => (context?._local ? context.expect : undefined))
  return [getExpect(), ...locals].filter((expect) => expect !== undefined)
}

/** Returns the state of vitest's or Jest's global `expect`. */
export function getExpectState(): ExpectState | undefined {
  return getExpect()?.getState() ?? Reflect.get(jestFile?.globals ?? {}, matchersKey)?.state
}

/** Lists the state of each `expect` that the current `simulated` call may use. */
export function listExpectStatesInRun(): ExpectState[] {
  const states = [getExpectState(), ...listExpects(testsInRun).map((expect) => expect.getState())]
  return [...new Set(states)].filter((state) => state !== undefined)
}

/** Whether `expect.addEqualityTesters` may have been called. */
export function mayHaveEqualityTesters(): boolean {
  const registry = Reflect.get(globalThis, matchersKey)
  return registry?.customEqualityTesters?.length !== 0
}

/** Lists the names of the matchers that `expect.extend` has added. Only those are also on `expect`. */
export function listCustomMatchers(): string[] {
  const names = Object.keys(Reflect.get(globalThis, matchersKey)?.matchers ?? {})
  return names.filter((name) => Object.hasOwn(getExpect() ?? {}, name))
}

export function getPollDefaults(): PollDefaults {
  return getWorker()?.config?.expect?.poll ?? {}
}

/** Counts the calls of vitest's or Jest's `expect` in the current test. */
export function countAssertions(): number {
  return getExpectState()?.assertionCalls ?? 0
}

/** Whether the current test has called `expect.assertions`. */
export function expectsAssertionCount(): boolean {
  return listExpects().some(
    (expect) => typeof expect.getState().expectedAssertionsNumber === 'number',
  )
}

/** Returns the object that has vitest's matchers. */
export function findAssertionPrototype(): object | undefined {
  const expect = getExpect()
  if (expect === undefined) return undefined
  const { assertionCalls } = expect.getState()
  const prototype = Object.getPrototypeOf(expect(0))
  expect.setState({ assertionCalls })
  return prototype
}

/** Returns the error class of custom matchers, which vitest does not export. `toBeOneOf` is one. */
export function findCustomMatcherError(): unknown {
  const expect = getExpect()
  const assertionCalls = countAssertions()
  try {
    return Object(expect?.(0)).toBeOneOf?.([1])
  } catch (error) {
    return Object(error).constructor
  } finally {
    expect?.setState({ assertionCalls })
  }
}

function listCurrentTests(): Task[] {
  const current = getCurrentTask()
  return current === undefined ? [] : listRunningTests(current.file ?? current)
}

function listRunningTests(task: Task): Task[] {
  if (task.tasks !== undefined) return task.tasks.flatMap(listRunningTests)
  return task.result?.state === 'run' ? [task] : []
}

export function getExpect(): Expect | undefined {
  return Reflect.get(globalThis, Symbol.for('expect-global'))
}
