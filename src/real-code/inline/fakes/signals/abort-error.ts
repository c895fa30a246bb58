// Creates the error of a call that is aborted in transit, from the one that a probe has seen.

import { types } from 'node:util'
import { classify, isObject } from '../../../../simulator/data/kind.ts'
import { listCapturedVariables, mayHavePrivateFields } from '../../report/hidden-values.ts'
import { isClass, listOwnMethods, listPrototypes } from '../../values.ts'
import type { AbortReaction } from '../fake-discoveries.ts'

/** The prototypes that were found again in a later run, or not at all. */
const lastingPrototypes = new WeakSet<object>()

/** @param owners The fake, and the parts of it through which the call was made. */
export function createAbortError(
  reaction: AbortReaction,
  reason: unknown,
  owners: readonly object[],
): unknown {
  if (reaction.kind !== 'rejects' || reaction.error === reaction.reason) return reason
  const { error } = reaction
  if (error instanceof DOMException) return new DOMException(error.message, error.name)
  if (!isObject(error) || mayHavePrivateFields(error)) return error
  // A caller may change its error, which later runs must not see.
  const copy = types.isNativeError(error) ? new Error() : {}
  for (const key of Reflect.ownKeys(error)) {
    const value: unknown = Reflect.get(error, key)
    Object.defineProperty(copy, key, {
      value: value === reaction.reason ? reason : value,
      enumerable: Object.prototype.propertyIsEnumerable.call(error, key),
      writable: true,
      configurable: true,
    })
  }
  if (classify(error) === 'record') return copy
  return Object.setPrototypeOf(copy, findCurrentPrototype(Object.getPrototypeOf(error), owners))
}

/** A class that is declared with the fake is a new one in each run. */
function findCurrentPrototype(prototype: object, owners: readonly object[]): object {
  if (lastingPrototypes.has(prototype)) return prototype
  const source = String(prototype.constructor)
  const methods = owners.flatMap((owner) =>
    [owner, ...listPrototypes(owner)].flatMap(listOwnMethods),
  )
  const candidates = new Set<unknown>([...owners, ...methods.map(([, method]) => method)])
  for (const candidate of candidates) {
    if (typeof candidate !== 'function' || types.isProxy(candidate)) continue
    if (candidate.prototype === prototype) break
    if (String(candidate) === source) return candidate.prototype
    if (!isClass(candidate))
      for (const [, variable] of listCapturedVariables(candidate)) candidates.add(variable)
  }
  lastingPrototypes.add(prototype)
  return prototype
}
