// Follows the functions of `node:assert` that wait, or that expect an error.

import assert from 'node:assert'
import { types } from 'node:util'
import { expectErrors } from '../checks/hidden-failures.ts'
import type { Incarnation } from '../run/incarnation.ts'
import { type VirtualFunction, wrapFunctions } from './wrappers.ts'

/** Makes the end of a run wait for an assertion, as it does for `expect(…).rejects`. */
export function trackAssertion({ run }: Incarnation, pending: unknown): Promise<unknown> {
  const assertion: Promise<unknown> = (pending as Promise<unknown>).finally(() =>
    run.assertions.delete(assertion),
  )
  run.assertions.add(assertion)
  return assertion
}

const rejects: VirtualFunction = (node, args: unknown[], callOriginal) => {
  const expectRejection = (result: unknown) => {
    if (types.isPromise(result)) result.catch((error) => node.run.expectError(error))
    return result
  }
  const [subject] = args
  args[0] =
    typeof subject === 'function' ? () => expectRejection(subject()) : expectRejection(subject)
  return trackAssertion(node, callOriginal())
}

export function wrapAssertions(): void {
  for (const owner of [assert, assert.strict])
    wrapFunctions(owner, 'assert.', {
      throws: expectErrors,
      rejects,
      doesNotReject: (node, _, callOriginal) => trackAssertion(node, callOriginal()),
    })
}
