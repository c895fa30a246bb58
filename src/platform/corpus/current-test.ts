// Which test is running, and the names of its calls. No test runner is imported.

import { executionAsyncResource } from 'node:async_hooks'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { getOrCreate, increment } from '../../simulator/data/collections.ts'
import { libraryRequire } from '../compiler/files.ts'
import type { TestSelection } from './test-command.ts'

export interface CurrentTest extends TestSelection {
  /** Its name after those of its suites. Like `name`, it is unknown among concurrent tests. */
  readonly title: string | undefined
  /** Those of all tests of its file, whether or not they run. */
  readonly titles: readonly string[]
  /** Identifies this run of the file. */
  readonly fileRun: object
  /** Differs when the runner retries or repeats the test. */
  readonly attempt?: string
  /** Under vitest and Jest, the runner's own object for the test. */
  readonly task?: object | undefined
  readonly sameTitle?: FailureRecord['sameTitle']
}

interface VitestTask {
  readonly name: string
  readonly suite?: VitestTask
  readonly tasks?: readonly VitestTask[]
  readonly result?: { readonly retryCount?: number; readonly repeatCount?: number }
}

/** A test or a hook. */
interface MochaRunnable {
  readonly type: string
  readonly title: string
  readonly file?: string
  readonly timedOut: boolean
  titlePath(): string[]
  currentRetry(): number
}

/** The latest that mocha has started. */
export let mochaRunnable: MochaRunnable | undefined

let findTest = findVitestTest

/** By a test, or by the run of a test file. */
export const callCounts: WeakMap<object, Map<string, number>> = new WeakMap()

/** Returns `undefined` outside vitest and Jest, which alone reveal all tests of a file. */
export function findCurrentTest(): CurrentTest | undefined {
  return findTest()
}

/** Under any test runner, or in a plain script. */
export function describeRunningTest(): CurrentTest {
  return findTest() ?? findMochaTest() ?? findNodeTest()
}

/** Counts a call within a test or, by default, within its file. Returns the call's title. */
export function numberCall(title: string, task?: object): string {
  const { fileRun, file, attempt } = describeRunningTest()
  const counts = getOrCreate(callCounts, task ?? fileRun, () => new Map<string, number>())
  return formatCallTitle(title, increment(counts, task ? attempt! : `${file} ${attempt} ${title}`))
}

/** Numbers calls from the second on. */
export function formatCallTitle(title: string, count: number): string {
  return count > 1 ? `${title} (${count})` : title
}

/** @param tests Those of the test's file, in the order of their declarations. */
export function nameTest<Test extends { readonly name: string }>(
  task: Test | undefined,
  tests: readonly Test[],
  getTestTitle: (test: Test) => string,
): Pick<CurrentTest, 'task' | 'name' | 'title' | 'titles' | 'sameTitle'> {
  const title = task && getTestTitle(task)
  const same = tests.filter((other) => getTestTitle(other) === title)
  const sameTitle = same[1] && { position: same.indexOf(task!) + 1, count: same.length }
  return { task, name: task?.name, title, titles: tests.map(getTestTitle), sameTitle }
}

/** For Jest's environment. */
export function setTestFinder(find: () => CurrentTest): void {
  findTest = find
}

/** Whether vitest is loading a test file, or running its `describe` blocks. */
export function isCollectingTests(): boolean {
  const worker = Reflect.get(globalThis, '__vitest_worker__')
  return worker !== undefined && worker.current?.result === undefined
}

function findVitestTest(): CurrentTest | undefined {
  const { filepath, current } = Object(Reflect.get(globalThis, '__vitest_worker__'))
  if (filepath === undefined) return undefined
  const test: VitestTask | undefined =
    current?.type === 'test' && !current.concurrent ? current : undefined
  return {
    runner: 'vitest',
    file: filepath,
    ...nameTest(test, current?.file ? listTests<VitestTask>(current.file) : [], getTitle),
    fileRun: current?.file ?? process,
    attempt: identifyAttempt(current ?? {}),
  }
}

export function identifyAttempt({ result }: Pick<VitestTask, 'result'>): string {
  return `${result?.retryCount} ${result?.repeatCount}`
}

/** mocha tells a library nothing about its tests. Must be called before the first one starts. */
export function observeMocha(): void {
  for (const [path, module] of Object.entries(libraryRequire.cache)) {
    if (!/[\\/]mocha[\\/]lib[\\/]mocha\.c?js$/.test(path) || !module?.exports.Runnable) continue
    const { prototype } = module.exports.Runnable
    prototype.run = new Proxy(prototype.run, {
      apply(run, runnable: MochaRunnable, args) {
        mochaRunnable = runnable
        return Reflect.apply(run, runnable, args)
      },
    })
  }
}

function findMochaTest(): CurrentTest | undefined {
  if (mochaRunnable === undefined) return undefined
  const test = mochaRunnable.type === 'test' ? mochaRunnable : undefined
  const args = process.argv.slice(2)
  // The command has a filter of its own.
  const isFlag = (arg: string) => /^-(?!-f?grep|[fg]$)/.test(arg)
  return {
    runner: 'mocha',
    file: mochaRunnable.file ?? '',
    name: test?.title,
    title: test?.titlePath().join(' > '),
    titles: [],
    fileRun: process,
    attempt: `${mochaRunnable.currentRetry()}`,
    // The other arguments select test files.
    flags: args.filter((arg, index) => isFlag(arg.startsWith('-') ? arg : (args[index - 1] ?? ''))),
  }
}

export function usesNodeTest(): boolean {
  const loaded: string[] = Reflect.get(process, 'moduleLoadList') ?? []
  return 'NODE_TEST_CONTEXT' in process.env || loaded.includes('NativeModule test')
}

/** `node --test` passes all options of Node.js to a file's process. These decide how it loads. */
const loadingFlag = /^--(?:import|require|conditions|env-file[\w-]*)=|^--experimental-(?!addon)/

function findNodeTest(): CurrentTest {
  const context = usesNodeTest() ? libraryRequire('node:test').getTestContext?.() : undefined
  // A filter finds a subtest only through the test that creates it.
  let { parent } = Object(executionAsyncResource())
  while (parent?.constructor.name === 'Suite') parent = parent.parent
  const title: string | undefined = context?.fullName
  const isChild = 'NODE_TEST_CONTEXT' in process.env
  return {
    runner: 'node',
    file: process.argv[1] ?? '',
    name: parent?.parent === null ? context?.name : title?.split(' > ')[0],
    title,
    titles: [],
    fileRun: process,
    args: process.argv.slice(2),
    flags: process.execArgv.filter((flag, index, flags) =>
      isChild
        ? loadingFlag.test(flag)
        : !/^--(?:inspect|test-name)/.test(flag) && flags[index - 1] !== '--test-name-pattern',
    ),
  }
}

export function getTitle({ name, suite }: VitestTask): string {
  return suite === undefined ? name : `${getTitle(suite)} > ${name}`
}

export function listTests<Task extends { readonly tasks?: readonly Task[] }>(task: Task): Task[] {
  return task.tasks?.flatMap(listTests) ?? [task]
}
