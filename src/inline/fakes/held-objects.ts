// Finds the objects that a fake holds: in its fields, in private ones, and in the variables that its
// methods have captured. The search passes no proxy, and so no client and no caller's callback.

import { types } from 'node:util'
import { classify } from '../../simulator/data/kind.ts'
import { listCapturedVariables, listPrivateFields } from '../report/hidden-values.ts'
import { Incarnation } from '../run/incarnation.ts'
import { RunState } from '../run/run-state.ts'
import { readEntries } from './entries.ts'
import {
  isClass,
  isMock,
  isPlatformObject,
  isReference,
  listOwnMethods,
  listPrototypes,
} from './values.ts'

/** Reading a function's variables takes about a millisecond. */
const inspectedFunctionsMax = 60

const scopeKinds = /^(?:Block|Closure|Catch|Module)/

/** The methods of classes that have captured no state. */
const statelessMethods = new WeakSet<object>()

/** The maps in which compiled code keeps the private fields of a class, by its prototype. */
const fieldMaps = new WeakMap<object, (readonly [string, WeakMap<object, unknown>])[]>()

/** Yields each object once. What needs no captured variable comes first. */
export function* listHeldObjects(fake: object): Generator<object> {
  const visited = new Set<object>()
  const functions: object[] = []
  function* visit(pending: unknown[]): Generator<object> {
    for (const value of pending) {
      if (!isReference(value) || visited.has(value) || !mayHoldState(value)) continue
      visited.add(value)
      if (typeof value === 'function') {
        // A mock's list of calls is the test's record, not the fake's state.
        if (isMock(value)) pending.push(Object(value).getMockImplementation?.())
        else if (!statelessMethods.has(value)) functions.push(value)
        continue
      }
      yield value
      for (const entry of [...readEntries(value), ...readPrivateFields(value)])
        pending.push(...entry)
      if (['instance', 'opaque'].includes(classify(value)))
        for (const [, method] of listPrototypes(value).flatMap(listOwnMethods)) pending.push(method)
    }
  }
  yield* visit(isClass(fake) ? [...readEntries(fake).values()] : [fake])
  for (let index = 0; index < Math.min(functions.length, inspectedFunctionsMax); index++)
    yield* visit(listCapturedState(functions[index]!))
}

export function holdsAny(fake: object, objects: readonly object[]): boolean {
  for (const held of listHeldObjects(fake)) if (objects.includes(held)) return true
  return false
}

/** Also reads those that TypeScript, Babel or esbuild has compiled. */
export function readPrivateFields(value: object): (readonly [string, unknown])[] {
  if (classify(value) !== 'opaque') return []
  const maps = listPrototypes(value).flatMap(listFieldMaps)
  return [
    ...listPrivateFields(value),
    ...maps.map(([name, map]) => [name, map.get(value)] as const),
  ]
}

function listFieldMaps(prototype: object): (readonly [string, WeakMap<object, unknown>])[] {
  if (!fieldMaps.has(prototype)) {
    const type = prototype.constructor
    const variables =
      typeof type === 'function' ? listCapturedVariables(type, false, scopeKinds) : []
    fieldMaps.set(
      prototype,
      variables.flatMap(([name, map]) => (types.isWeakMap(map) ? [[name, map] as const] : [])),
    )
  }
  return fieldMaps.get(prototype)!
}

function listCapturedState(method: object): unknown[] {
  const values = listCapturedVariables(method, false, scopeKinds).map(([, value]) => value)
  // A member of `sim` leads to all nodes.
  if (values.some((value) => value instanceof Incarnation || value instanceof RunState)) return []
  if (values.every(isClass)) statelessMethods.add(method)
  return values
}

function mayHoldState(value: object): boolean {
  if (types.isProxy(value) || value instanceof Incarnation) return false
  if (typeof value === 'function') return !isClass(value)
  // A timer leads to its node.
  return !isPlatformObject(value) && !('unref' in value)
}
