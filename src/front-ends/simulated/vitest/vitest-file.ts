import { resolve } from 'node:path'
import { callCounts, getTitle, listTests } from '../../../platform/corpus/current-test.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { onTestFileEnd } from '../../testing/test-file-end.ts'
import type { DeclaredTest, RunnerFile } from '../jest/jest-state.ts'
import { getWorker, type Task } from './vitest-state.ts'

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
    onEnd: (check) => onTestFileEnd(() => check(listTests<Task>(file).map(describeTest))),
  }))
}

function describeTest(task: Task): DeclaredTest {
  return {
    name: task.name,
    title: getTitle(task),
    hasPassed: task.result?.state === 'pass' && !task.fails,
    hasCalled: task.concurrent === true || callCounts.has(task),
  }
}
