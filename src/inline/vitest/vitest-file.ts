import { resolve } from 'node:path'
import { getOrCreate } from '../../simulator/data/collections.ts'
import type { DeclaredTest, TestFile } from '../jest/jest-state.ts'
import {
  findVitestExports,
  getTitle,
  getWorker,
  hasNamedCall,
  listTests,
  type Task,
} from './vitest-state.ts'

const files = new WeakMap<Task, TestFile>()

/** Returns `undefined` outside vitest. In watch mode, each run of a file has a new object. */
export function findVitestFile(): TestFile | undefined {
  const file = getWorker()?.current?.file
  if (file === undefined) return undefined
  return getOrCreate(files, file, () => ({
    path: resolve(file.filepath),
    onEnd(check) {
      const hook = () => check(listTests(file).map(describeTest))
      const hooks = findVitestExports()?.TestRunner?.getSuiteHooks(file)
      // vitest runs these hooks in reverse. A file has none while it is being loaded.
      if (hooks !== undefined) hooks.afterAll.unshift(hook)
      else getWorker()!.onCleanup?.(hook)
    },
  }))
}

/** Calls the listener with the path of the current file. Its error fails vitest's whole run. */
export function onVitestWorkerEnd(listener: (path: string) => void): void {
  const { filepath, onCleanup } = getWorker() ?? {}
  if (filepath !== undefined) onCleanup?.(() => listener(resolve(filepath)))
}

function describeTest(test: Task): DeclaredTest {
  return {
    name: test.name,
    title: getTitle(test),
    hasPassed: test.result?.state === 'pass' && !test.fails,
    hasCalled: test.concurrent === true || hasNamedCall(test),
  }
}
