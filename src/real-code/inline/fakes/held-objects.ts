// Finds the objects that a fake holds: in its fields, in private ones, and in the variables that its
// methods have captured. The search passes no client and no caller's callback, which are proxies.

import { EventEmitter } from 'node:events'
import { types } from 'node:util'
import { classify } from '../../../simulator/data/kind.ts'
import { readEntries } from '../entries.ts'
import { Incarnation } from '../node/incarnation.ts'
import {
  findFunctionLocation,
  listCapturedVariables,
  listPrivateFields,
  listProxyParts,
} from '../report/hidden-values.ts'
import {
  isClass,
  isMock,
  isPlatformObject,
  isReference,
  listOwnMethods,
  listPrototypes,
} from '../values.ts'
import { PrivateFieldReader } from './private-field-reader.ts'

/** Reading a function's variables takes about a millisecond. */
const inspectedFunctionsMax = 60

const scopeKinds = /^(?:Block|Closure|Catch|Module)/

/** The methods of classes that have captured no state. */
const statelessMethods = new WeakSet<object>()

/** The maps in which compiled code keeps the private fields of a class, by its prototype. */
const fieldMaps = new WeakMap<object, (readonly [string, WeakMap<object, unknown>])[]>()

const simulatorApi = new WeakSet<object>()

/** A fake may use `sim`, whose members lead to all nodes. */
export function excludeFromFakes(sim: object): void {
  simulatorApi.add(sim)
  for (const member of readEntries(sim).values()) if (isReference(member)) simulatorApi.add(member)
}

/**
 * Yields each object once, and returns whether the search was complete. What needs no captured
 * variable comes first.
 * @param isOwnProxy Whether to search behind a proxy.
 */
export function* listHeldObjects(
  fake: object,
  isOwnProxy?: (proxy: object) => boolean,
): Generator<object, boolean> {
  const visited = new Set<object>(
    listOwnMethods(EventEmitter.prototype).map(([, method]) => method),
  )
  const sources = new Set<string>()
  const functions: object[] = []
  // A library may create hundreds of commands from one function.
  const repeatedFunctions: object[] = []
  // A `WeakMap` cannot be listed. Its values are held for as long as their keys are.
  const weakMaps: WeakMap<object, unknown>[] = []
  function enqueue(method: object): void {
    const source = Function.prototype.toString.call(method)
    if (sources.has(source)) repeatedFunctions.push(method)
    else functions.push(method)
    sources.add(source)
  }
  function* visit(pending: unknown[]): Generator<object> {
    const reader = new PrivateFieldReader(() => pending)
    for (const value of pending) {
      if (!isReference(value) || visited.has(value)) continue
      visited.add(value)
      for (const map of weakMaps) pending.push(readWeakEntry(map, value))
      if (types.isWeakMap(value)) {
        weakMaps.push(value)
        for (const key of visited) pending.push(readWeakEntry(value, key))
      }
      if (types.isProxy(value) && isOwnProxy?.(value)) pending.push(...listProxyParts(value))
      if (!mayHoldState(value)) continue
      if (typeof value === 'function') {
        // A mock's list of calls is the test's record, not the fake's state.
        if (isMock(value)) pending.push(Object(value).getMockImplementation?.())
        else if (!statelessMethods.has(value)) enqueue(value)
        continue
      }
      yield value
      for (const entry of [...readEntries(value), ...readPrivateFields(value, reader)])
        pending.push(...entry)
      if (['instance', 'opaque'].includes(classify(value)))
        for (const [, method] of listPrototypes(value).flatMap(listOwnMethods)) pending.push(method)
    }
  }
  yield* visit(isClass(fake) ? [...readEntries(fake).values()] : [fake])
  for (let count = 0; count < inspectedFunctionsMax;) {
    const method = functions.shift() ?? repeatedFunctions.shift()
    if (method === undefined) return canReadHiddenValues()
    yield* visit(listCapturedState(method))
    if (!statelessMethods.has(method)) count++
  }
  return false
}

const readWeakEntry = (map: object, key: object): unknown => WeakMap.prototype.get.call(map, key)

/** Returns the first of the objects that the fake holds, or `unknown` if the search was cut short. */
export function findHeld(fake: object, objects: readonly object[]): object | 'none' | 'unknown' {
  if (objects.length === 0) return 'none'
  const wanted = new Set(objects)
  const search = listHeldObjects(fake)
  for (;;) {
    const { done, value } = search.next()
    if (done) return value ? 'none' : 'unknown'
    if (wanted.has(value)) return value
  }
}

export function holdsAny(fake: object, objects: readonly object[]): boolean {
  return isReference(findHeld(fake, objects))
}

/** Like `holdsAny`, but also searches behind the fake's own proxies. */
export function reachesAny(
  fake: object,
  objects: readonly object[],
  clients: WeakSet<object>,
): boolean {
  const isOwnProxy = (proxy: object) =>
    proxy === fake || (typeof proxy !== 'function' && !clients.has(proxy))
  const wanted = new Set(objects)
  for (const held of listHeldObjects(fake, isOwnProxy)) if (wanted.has(held)) return true
  return false
}

/** Lists the data that an object's own functions have captured, which a copy of it would share. */
export function listClosureState(value: object): unknown[] {
  return listOwnMethods(value)
    .flatMap(([, method]) => listCapturedVariables(method))
    .map(([, variable]) => variable)
    .filter((variable) => typeof variable !== 'function' && !simulatorApi.has(variable as object))
}

let hasInspector: boolean | undefined

export function canReadHiddenValues(): boolean {
  hasInspector ??= findFunctionLocation(canReadHiddenValues) !== undefined
  return hasInspector
}

/** Also reads those that TypeScript, Babel or esbuild has compiled. */
export function readPrivateFields(
  value: object,
  reader?: PrivateFieldReader,
): (readonly [string, unknown])[] {
  if (classify(value) !== 'opaque') return []
  const maps = listPrototypes(value).flatMap(listFieldMaps)
  return [
    ...(reader?.read(value) ?? listPrivateFields(value)),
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
  if (values.every(isClass)) statelessMethods.add(method)
  return values
}

function mayHoldState(value: object): boolean {
  if (types.isProxy(value) || value instanceof Incarnation || simulatorApi.has(value)) return false
  if (typeof value === 'function') return !isClass(value)
  // A timer leads to its node.
  return !isPlatformObject(value) && !('unref' in value)
}
