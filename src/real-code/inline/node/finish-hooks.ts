import { AsyncLocalStorage } from 'node:async_hooks'
import { ignoreLeaks } from '../run/ownership.ts'
import { testRunner } from '../run/test-runner.ts'
import type { Incarnation } from './incarnation.ts'

const finishHookScope = new AsyncLocalStorage<true>()

/** Whether the running code belongs to an `onTestFinished` hook. */
export const isInFinishHook = (): boolean => finishHookScope.getStore() === true

/** Runs the `onTestFinished` hooks of this run, while its nodes and its clock still exist. */
export function runFinishHooks(
  test: Incarnation,
  onFinished: () => void,
  pending: (() => unknown)[] = [],
): void {
  const [hook, ...rest] = [...testRunner.takeFinishHooks(), ...pending]
  if (hook === undefined) {
    onFinished()
    return
  }
  test.run.enterPhase('finish-hooks')
  test.run.cleanups.push(() => finishHookScope.disable())
  // vitest sets a real timer for the hook's timeout.
  const run = async () => await finishHookScope.run(true, ignoreLeaks, hook)
  const next = () => test.wake(() => runFinishHooks(test, onFinished, rest))
  test.wake(() => run().then(next, (error) => test.run.fail(error)))
}
