// Finds the assertions that failed without failing the test, because a `catch`, often a
// library's, or a pending `finally` kept the error. A failure is noticed when its error is
// constructed, since nothing reports a caught exception.

import { AssertionError } from 'node:assert'
import { findCurrentNode } from './incarnation.ts'
import type { RunState } from './run-state.ts'
import { testNodeName } from './test-run.ts'
import { findVitestExports } from './vitest-state.ts'

const observedError = new Proxy(Error, {
  construct(target, args, newTarget) {
    const error = Reflect.construct(target, args, newTarget)
    const node = findCurrentNode()
    node?.run.failedAssertions.set(error, node.name)
    return error
  },
})

/** Makes the `super(…)` of the errors of `assert` and `expect` report to the current run. */
export function observeAssertionErrors(): void {
  for (const errorClass of [AssertionError, findVitestExports()?.chai?.AssertionError])
    if (errorClass && Object.getPrototypeOf(errorClass) === Error)
      Object.setPrototypeOf(errorClass, observedError)
}

/** Returns a warning about the first hidden failure of a run that passed. */
export function describeHiddenFailure(
  state: RunState,
  seed: string,
  body: unknown,
): string | undefined {
  // The body may expect an `assert` of the code under test to throw, also on another node.
  for (const [error, node] of state.failedAssertions)
    if (
      !(error instanceof AssertionError) ||
      error.operator === 'fail' ||
      (node !== testNodeName && !/\.(toThrow|throws|rejects)/.test(`${body}`))
    )
      return `an assertion failed on '${node}' with seed ${seed}, but a catch or a pending finally hid the error: ${error.message}\nIf the check is retried on purpose, use sim.until.`
  return undefined
}
