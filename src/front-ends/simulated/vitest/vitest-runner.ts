import { plainRunner, setTestRunner } from '../../../real-code/inline/run/test-runner.ts'
import { AssertionCount } from './assertion-count.ts'
import * as vitest from './vitest-state.ts'

/** Makes vitest the `TestRunner`, if this is its worker or a script that uses its `expect`. */
export function detectVitest(): void {
  const worker = vitest.getWorker()
  if (worker === undefined && vitest.getExpect() === undefined) return
  const { enabled, provider } = worker?.config?.coverage ?? {}
  setTestRunner({
    ...plainRunner,
    hasV8Coverage: enabled === true && provider !== 'istanbul',
    chaiErrorClass: vitest.findVitestExports()?.chai?.AssertionError,
    // The runner, a package of its own until vitest 5, times the `onTestFinished` hooks.
    clockFrames: /@vitest[\\/]runner|vitest[\\/]dist[\\/]chunks[\\/](?!spy)/,
    replaceDefaultTimeout: vitest.replaceDefaultTimeout,
    countAssertions: vitest.countAssertions,
    beginAssertionCount: (run, test) => new AssertionCount(run, test),
    listPendingAssertions: vitest.listPendingAssertions,
    takeFinishHooks: vitest.takeFinishHooks,
  })
}
