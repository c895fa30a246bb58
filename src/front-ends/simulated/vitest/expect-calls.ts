// Observes what becomes of the value given to each `expect`. vitest calls `withTest` on every new
// assertion, and every matcher reads the value from chai's flags.

import {
  noteAssertedValue,
  notePassedMatcher,
} from '../../../real-code/inline/checks/asserted-failures.ts'
import { noteCheckedValue } from '../../../real-code/inline/checks/checked-lists.ts'
import {
  callMatcherWithChecks,
  excuseRetriedExpect,
  expectError,
  expectErrors,
  forgetInspectedError,
  isChaiError,
  latestExpects,
  noteFailedComparison,
  noteMatcherError,
} from '../../../real-code/inline/checks/hidden-failures.ts'
import { isMatcherWithArgument } from '../../../real-code/inline/checks/matcher-arguments.ts'
import {
  getUnmatchedExpects,
  warnOfPromise,
} from '../../../real-code/inline/checks/run-warnings.ts'
import { addSpy } from '../../../real-code/inline/globals/spies.ts'
import type { Incarnation } from '../../../real-code/inline/node/incarnation.ts'
import {
  type AnyFunction,
  trapCallsInNodes,
  type VirtualFunction,
  wrap,
  wrapFunctions,
} from '../../../real-code/inline/node/wrappers.ts'
import { getCurrentOwner } from '../../../real-code/inline/run/ownership.ts'
import { withDeepStacks } from '../../../real-code/inline/stack-frames.ts'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { findAssertionPrototype, listCustomMatchers } from './vitest-state.ts'

interface Flags {
  object: unknown
  readonly negate?: boolean
  readonly soft?: boolean
  readonly promise?: 'resolves' | 'rejects'
  /** The matcher. */
  readonly _name?: string
}

const withTest: VirtualFunction = (node, _, callOriginal, assertion: { __flags: Flags }) => {
  const result = callOriginal() as typeof assertion
  const flags = result.__flags
  const { run } = node
  let value = flags.object
  let hasBegun = false
  addSpy(value)
  getUnmatchedExpects(run).set(flags, node)
  latestExpects.set(run, flags)
  forgetInspectedError(node, value)
  Object.defineProperty(flags, 'object', {
    get() {
      if (hasBegun) return value
      hasBegun = true
      getUnmatchedExpects(run).delete(flags)
      excuseRetriedExpect(node)
      return value
    },
    // `rejects` stores the error here, which the test therefore expects.
    set(outcome: Error) {
      value = outcome
      expectError(run, outcome)
      if (flags.promise === 'rejects') noteAssertedValue(run, outcome)
    },
  })
  return new Proxy(result, {
    get(_, key) {
      const member = Reflect.get(result, key)
      if (typeof member === 'function' && isMatcherWithArgument(key))
        getUnmatchedExpects(run).delete(flags)
      return member
    },
  })
}

function noteMatcherCall({ run }: Incarnation, matcher: string, assertion: unknown): void {
  const { object: value, negate: isNegated = false } = (assertion as { __flags: Flags }).__flags
  noteCheckedValue(run, { value, matcher, isNegated })
}

/** The frames of the wrapper must not displace the test's own from the stack trace of a failure. */
function observeCustomMatcher(name: string): VirtualFunction {
  return (node, _, callOriginal, assertion) => {
    try {
      return withDeepStacks(() => {
        noteMatcherCall(node, name, assertion)
        return callMatcherWithChecks(node, callOriginal)
      })
    } catch (error) {
      noteMatcherError(node, error)
      throw error
    }
  }
}

function observeBuiltInMatcher(name: string): ProxyHandler<AnyFunction> {
  function apply(matcher: AnyFunction, assertion: unknown, args: unknown[]): unknown {
    const node = getCurrentOwner() as Incarnation
    noteMatcherCall(node, name, assertion)
    try {
      const result = Reflect.apply(matcher, assertion, args)
      const { object, negate } = (assertion as { __flags: Flags }).__flags
      if (!negate) notePassedMatcher(node.run, object, name, args)
      return result
    } catch (error) {
      // chai has started the stack trace at the matcher's caller, which is this function.
      if (isChaiError(error)) Error.captureStackTrace(error as Error, apply)
      else noteMatcherError(node, error)
      throw error
    }
  }
  return trapCallsInNodes(apply)
}

export function observeExpectCalls(): void {
  const prototype = findAssertionPrototype() ?? {}
  wrapFunctions(prototype, 'expect.', {
    ...fromKeys(listCustomMatchers(), observeCustomMatcher),
    withTest,
    assert(node, args: unknown[], callOriginal, { __flags: flags }: { __flags: Flags }) {
      const { object: value, promise, negate: isNegated = false, _name: matcher } = flags
      const [_isMet, _message, _negatedMessage, expected] = args
      // The `assert` that vitest exports is chai's, and has neither `withTest` nor a matcher.
      if (promise === undefined && matcher === undefined) excuseRetriedExpect(node)
      else if (promise === undefined && matcher !== undefined)
        warnOfPromise({ value, matcher, expected, isNegated })
      try {
        return callOriginal()
      } catch (error) {
        noteFailedComparison(node, error)
        throw error
      }
    },
    toThrow: expectErrors,
    toThrowError: expectErrors,
    throw: expectErrors,
    throws: expectErrors,
  })
  for (const name of Object.keys(prototype))
    if (/^to[A-Z]/.test(name)) wrap(prototype, name, observeBuiltInMatcher(name))
}
