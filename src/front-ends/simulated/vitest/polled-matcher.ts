// A poll that times out fails its matcher hundreds of times in each run, mostly on the same value,
// and each failure builds a message and a stack trace. A built-in matcher gives the same result for
// the same plain data, so its error is reused until that data changes.

import { types } from 'node:util'
import { isChaiError } from '../../../real-code/inline/checks/hidden-failures.ts'
import { type Expect, mayHaveEqualityTesters } from './vitest-state.ts'

/** A chain such as `.not.toBe(1)`. */
export interface MatcherCall {
  readonly path: readonly PropertyKey[]
  readonly args: readonly unknown[]
}

/** On plain data, these run no code of the user. */
const pureMatchers = new Set<PropertyKey>(
  `not toBe toEqual toStrictEqual toMatch toMatchObject toContain toContainEqual toHaveLength
  toHaveProperty toBeTruthy toBeFalsy toBeDefined toBeUndefined toBeNull toBeCloseTo
  toBeGreaterThan toBeGreaterThanOrEqual toBeLessThan toBeLessThanOrEqual`.split(/\s+/),
)

const plainPrototypes: readonly unknown[] = [Object.prototype, Array.prototype, null]
/** Larger data would cost more to compare than to match. */
const propertiesMax = 500

export class PolledMatcher {
  private readonly expect: Expect
  private readonly call: MatcherCall
  private readonly message: string | undefined
  private failure: { readonly inputs: readonly unknown[]; readonly error: unknown } | null = null
  private canReuseError: boolean
  private isCounted = false

  constructor(expect: Expect, call: MatcherCall, message: string | undefined) {
    this.expect = expect
    this.call = call
    this.message = message
    this.canReuseError =
      call.path.every((key) => pureMatchers.has(key)) && !mayHaveEqualityTesters()
  }

  match(value: unknown): unknown {
    const { path, args } = this.call
    const assertion = this.expect(value, this.message)
    // As in vitest, a poll is one assertion for `expect.assertions`.
    if (this.isCounted) this.expect.getState().assertionCalls--
    this.isCounted = true
    const owner = path.slice(0, -1).reduce<object>((it, key) => Reflect.get(it, key), assertion)
    return Reflect.apply(Reflect.get(owner, path.at(-1)!), owner, args)
  }

  /** Like `match`, for an attempt that is not the last. */
  matchOrReuseError(value: unknown): unknown {
    const inputs = this.canReuseError ? flattenPlainData([value, ...this.call.args]) : null
    const { failure } = this
    if (inputs !== null && failure?.inputs.every((it, index) => Object.is(it, inputs[index])))
      throw failure.error
    this.canReuseError = inputs !== null
    try {
      return this.match(value)
    } catch (error) {
      // A matcher that `expect.extend` has replaced throws another class of error.
      if (inputs !== null && isChaiError(error)) this.failure = { inputs, error }
      throw error
    }
  }
}

/**
 * Lists everything that a matcher can observe, including which objects are identical. No list is a
 * prefix of another. Returns `null` for large data, and for anything other than primitives, arrays
 * and records without accessors.
 */
function flattenPlainData(root: object): unknown[] | null {
  const parts: unknown[] = []
  const numbers = new Map<object, number>([[root, 0]])
  let propertyCount = 0
  // The loop also visits the objects that it adds.
  for (const object of numbers.keys()) {
    if (types.isProxy(object)) return null
    const prototype = Object.getPrototypeOf(object)
    if (!plainPrototypes.includes(prototype)) return null
    const keys = Reflect.ownKeys(object)
    propertyCount += keys.length
    if (propertyCount > propertiesMax) return null
    parts.push(prototype, keys.length)
    for (const key of keys) {
      const { value, enumerable, get } = Object.getOwnPropertyDescriptor(object, key)!
      if (get !== undefined) return null
      const isReference = Object(value) === value
      if (isReference && !numbers.has(value)) numbers.set(value, numbers.size)
      parts.push(key, enumerable, isReference, isReference ? numbers.get(value) : value)
    }
  }
  return parts
}
