// Finds the assertions that failed without failing the test, because a `catch`, often a
// library's, or a pending `finally` kept the error. A failure is noticed when its error is
// constructed, since nothing reports a caught exception.

import { AssertionError } from 'node:assert'
import { formatRunName } from '../../explore/run-name.ts'
import type { SimulatedEnvironment } from '../../simulator/simulation/loop/simulated-environment.ts'
import type { VirtualFunction } from '../globals/wrappers.ts'
import { findCurrentNode } from '../run/incarnation.ts'
import type { RunState } from '../run/run-state.ts'
import { withoutStacks } from '../stack-frames.ts'
import { findCustomMatcherError, findVitestExports } from '../vitest/vitest-state.ts'

const observedError = new Proxy(Error, {
  construct(target, args, newTarget) {
    const construct = () => Reflect.construct(target, args, newTarget)
    // chai replaces the stack trace at once, and each failed attempt of a poll would pay for both.
    const isChai = newTarget === findVitestExports()?.chai?.AssertionError
    const error = isChai ? withoutStacks(construct) : construct()
    const node = findCurrentNode()
    if (node?.run.isAwaitingExits === false) node.run.failedAssertions.set(error, node.name)
    return error
  },
})

/** Makes the `super(…)` of the errors of `assert` and `expect` report to the current run. */
export function observeAssertionErrors(): void {
  for (const errorClass of [
    AssertionError,
    findVitestExports()?.chai?.AssertionError,
    findCustomMatcherError(),
  ])
    if (errorClass && Object.getPrototypeOf(errorClass) === Error)
      Object.setPrototypeOf(errorClass, observedError)
}

/** Wraps a check such as `assert.throws`: what fails during a call that passes is expected. */
export const expectErrors: VirtualFunction = ({ run: { failedAssertions } }, _, callOriginal) => {
  const { size } = failedAssertions
  const result = callOriginal()
  for (const error of [...failedAssertions.keys()].slice(size)) failedAssertions.delete(error)
  return result
}

/** Returns a warning about the first hidden failure of a run that passed. */
export function describeHiddenFailure(state: RunState): string | undefined {
  const { seed } = state.environment as SimulatedEnvironment
  const [first] = state.failedAssertions
  if (first === undefined) return undefined
  const [error, node] = first
  return `an assertion failed on '${node}' with ${formatRunName(seed)}, but a catch or a pending finally hid the error: ${error.message}\nIgnore this if the test expects that error or retries the check; expect(…).rejects, toThrow, expect.poll and sim.until do so without a warning.`
}
