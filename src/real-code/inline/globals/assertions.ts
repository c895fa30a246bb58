// Follows the functions of `node:assert` that wait, expect an error or compare for equality.

import assert from 'node:assert'
import { types } from 'node:util'
import { noteAssertedValue } from '../checks/asserted-failures.ts'
import { expectError, expectErrors } from '../checks/hidden-failures.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { trapCallsInNodes, type VirtualFunction, wrap, wrapFunctions } from '../node/wrappers.ts'
import { getCurrentOwner } from '../run/ownership.ts'
import { definePerRun } from '../run/run-state.ts'

/** The unsettled results of assertions such as `assert.rejects` and `expect.poll`. */
export const getPendingAssertions = definePerRun(() => new Set<object>())

/** Makes the end of a run wait for an assertion, as it does for `expect(…).rejects`. */
export function trackAssertion({ run }: Incarnation, pending: unknown): Promise<unknown> {
  const assertion: Promise<unknown> = (pending as Promise<unknown>).finally(() =>
    getPendingAssertions(run).delete(assertion),
  )
  getPendingAssertions(run).add(assertion)
  return assertion
}

/** Notes that the test expects the error with which `result` rejects, and returns `result`. */
export function expectRejection({ run }: Incarnation, result: unknown): unknown {
  if (types.isPromise(result))
    result.catch((error) => {
      expectError(run, error)
      noteAssertedValue(run, error)
    })
  return result
}

const rejects: VirtualFunction = (node, args: unknown[], callOriginal) => {
  const [subject] = args
  args[0] =
    typeof subject === 'function'
      ? () => expectRejection(node, subject())
      : expectRejection(node, subject)
  return trackAssertion(node, callOriginal())
}

const comparison = trapCallsInNodes(function compare(original, self, args) {
  const { run } = getCurrentOwner() as Incarnation
  try {
    Reflect.apply(original, self, args)
  } catch (error) {
    // The stack trace must begin at the test's own line.
    if (error instanceof assert.AssertionError)
      error.stack = error.stack!.replace(/\n +at (?:\w+\.)?compare\b.*/, '')
    throw error
  }
  noteAssertedValue(run, args[1])
})

export function wrapAssertions(): void {
  for (const owner of [assert, assert.strict]) {
    wrapFunctions(owner, 'assert.', {
      throws: expectErrors,
      rejects,
      doesNotReject: (node, _, callOriginal) => trackAssertion(node, callOriginal()),
    })
    for (const name of Object.keys(owner))
      if (/^(?!not).*equal$/i.test(name)) wrap(owner, name, comparison)
  }
}
