// A call of `simulated` that nothing awaits has checked nothing when its test ends. So it fails that
// test or, if the test is unknown, its file or its process.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { jestFile, type TestFile } from '../jest/jest-state.ts'
import { listPendingRuns } from '../scheduling/time-slices.ts'
import { findVitestFile } from '../vitest/vitest-file.ts'

/** The calls that have not been reported. A job's calls never end, and are not among them. */
const watched = new WeakMap<object, { readonly title: string; readonly file?: TestFile }>()
const fileChecks = new WeakMap<TestFile, () => void>()
let isWatchingExit = false

/** @param isInTest Whether the test runner's current test has made the call. */
export function requireAwaited(runs: object, title: string, isInTest: boolean): void {
  const file = jestFile ?? findVitestFile()
  watched.set(runs, { title, ...(file && { file }) })
  if (file !== undefined) {
    if (isInTest) file.onTestPassed(() => refusePending('test', (other) => other === runs))
    getOrCreate(fileChecks, file, () => {
      const check = () => refusePending('file', (other) => watched.get(other)?.file === file)
      file.onEnd(check)
      return check
    })
  } else if (!isWatchingExit) {
    isWatchingExit = true
    process.once('exit', failProcess)
  }
}

function failProcess(): void {
  const message = takePending('process', () => true)
  if (message === undefined) return
  console.error(message)
  if (!Number(process.exitCode)) process.exitCode = 1
}

function refusePending(scope: string, selects: (runs: object) => boolean): void {
  const message = takePending(scope, selects)
  if (message !== undefined) throw new UsageError(message)
}

function takePending(scope: string, selects: (runs: object) => boolean): string | undefined {
  const pending = listPendingRuns().filter((runs) => watched.has(runs) && selects(runs))
  if (pending.length === 0) return undefined
  const titles = new Set(pending.map((runs) => `'${watched.get(runs)!.title}'`))
  for (const runs of pending) watched.delete(runs)
  return `The ${scope} ended before simulated() had finished its checks (${[...titles].join(', ')}). Return or await its promise. For several cases, use for…of or test.each, because forEach does not wait.`
}
