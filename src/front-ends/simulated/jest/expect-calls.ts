// Observes the calls of Jest's `expect` in nodes: whether each gets a matcher, and whether that fails.
// Jest creates its error before it knows the result, so the matchers are wrapped instead.

import { types } from 'node:util'
import { notePassedMatcher } from '../../../real-code/inline/checks/asserted-failures.ts'
import { noteCheckedValue } from '../../../real-code/inline/checks/checked-lists.ts'
import {
  callMatcherWithChecks,
  excuseRetriedExpect,
  expectErrors,
  forgetInspectedError,
  noteMatcherError,
} from '../../../real-code/inline/checks/hidden-failures.ts'
import { isMatcherWithArgument } from '../../../real-code/inline/checks/matcher-arguments.ts'
import {
  getUnmatchedExpects,
  warnOfPromise,
} from '../../../real-code/inline/checks/run-warnings.ts'
import { expectRejection, trackAssertion } from '../../../real-code/inline/globals/assertions.ts'
import type { Incarnation } from '../../../real-code/inline/node/incarnation.ts'
import { type VirtualFunction, wrapFunctions } from '../../../real-code/inline/node/wrappers.ts'

interface Expectation {
  readonly node: Incarnation
  readonly value: unknown
}

const observeExpect: VirtualFunction = (node, [value]: unknown[], callOriginal) => {
  const matchers = callOriginal() as object
  const expectation = { node, value }
  getUnmatchedExpects(node.run).set(expectation, node)
  forgetInspectedError(node, value)
  return observeMatchers(matchers, expectation, [])
}

/** @param modifiers The path to `matchers`, such as `resolves` and `not`. */
function observeMatchers(matchers: object, expectation: Expectation, modifiers: string[]): object {
  return new Proxy(matchers, {
    get(_, key) {
      const member = Reflect.get(matchers, key)
      if (typeof key !== 'string' || !Object.hasOwn(matchers, key)) return member
      if (typeof member !== 'function')
        return observeMatchers(member, expectation, [...modifiers, key])
      if (isMatcherWithArgument(key)) getUnmatchedExpects(expectation.node.run).delete(expectation)
      return (...args: unknown[]) =>
        callMatcher(expectation, modifiers, key, args, () => member(...args))
    },
  })
}

function callMatcher(
  expectation: Expectation,
  modifiers: readonly string[],
  matcher: string,
  args: readonly unknown[],
  call: () => unknown,
): unknown {
  const { node, value } = expectation
  getUnmatchedExpects(node.run).delete(expectation)
  excuseRetriedExpect(node)
  noteCheckedValue(node.run, { value, matcher, isNegated: modifiers.includes('not') })
  if (modifiers.every((modifier) => modifier === 'not'))
    warnOfPromise({ value, matcher, expected: args[0], isNegated: modifiers.length > 0 })
  if (modifiers.includes('rejects')) expectRejection(node, value)
  const noteAndThrow = (error: unknown): never => {
    noteMatcherError(node, error)
    throw error
  }
  try {
    const result = matcher.startsWith('toThrow')
      ? expectErrors(node, [] as never, call, undefined as never)
      : callMatcherWithChecks(node, call)
    // A matcher that is still pending fails the run unless it passes.
    if (!modifiers.includes('not')) notePassedMatcher(node.run, value, matcher, args)
    return types.isPromise(result) ? trackAssertion(node, result.catch(noteAndThrow)) : result
  } catch (error) {
    return noteAndThrow(error)
  }
}

/** @param owners The objects that have `expect`: the sandbox, and the source of `@jest/globals`. */
export function observeJestExpect(owners: readonly object[]): void {
  for (const owner of owners) wrapFunctions(owner, 'jest.', { expect: observeExpect })
}
