import { resolve } from 'node:path'
import { getTitle, listTests } from '../../../platform/corpus/current-test.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { DeclaredTest, RunnerFile } from '../jest/jest-state.ts'
import {
  callVitest,
  findVitestExports,
  getWorker,
  hasNamedCall,
  type Task,
} from './vitest-state.ts'

const files = new WeakMap<Task, RunnerFile>()

/** Returns `undefined` outside vitest. In watch mode, each run of a file has a new object. */
export function findVitestFile(): RunnerFile | undefined {
  const file = getWorker()?.current?.file
  if (file === undefined) return undefined
  return getOrCreate(files, file, () => ({
    path: resolve(file.filepath),
    onTestPassed(check) {
      const task = getWorker()!.current!
      task.onFinished ??= []
      // An error would pass a test that is expected to fail.
      task.onFinished.unshift(() => task.result?.state === 'pass' && !task.fails && check())
    },
    onEnd(check) {
      const hook = () => check(listTests<Task>(file).map(describeTest))
      whenCollected(file, () => {
        if (file.mode === 'skip') runWithoutTests(hook)
        // vitest runs these hooks in reverse.
        else findVitestExports()?.TestRunner.getSuiteHooks(file)?.afterAll.unshift(hook)
      })
    },
  }))
}

/** A file is queued until its tests have been declared and filtered. vitest has no event for that. */
function whenCollected(file: Task, listener: () => void): void {
  if (file.mode !== 'queued') listener()
  else
    Object.defineProperty(file, 'mode', {
      get: () => 'queued',
      set(value: string) {
        Object.defineProperty(file, 'mode', { value, writable: true })
        whenCollected(file, listener)
      },
    })
}

/** vitest runs no hook of a file whose tests are all skipped. */
function runWithoutTests(hook: () => void): void {
  try {
    hook()
  } catch (error) {
    const { name, message } = error as Error
    callVitest('onUnhandledError', [{ name, message }, 'Unhandled Error'])
  }
}

function describeTest(task: Task): DeclaredTest {
  return {
    name: task.name,
    title: getTitle(task),
    hasPassed: task.result?.state === 'pass' && !task.fails,
    hasCalled: task.concurrent === true || hasNamedCall(task),
  }
}
