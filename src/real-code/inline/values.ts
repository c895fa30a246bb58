// Classifies and copies the values that pass between a fake and its callers.

import { EventEmitter } from 'node:events'
import { Stream } from 'node:stream'
import { types } from 'node:util'
import { clone } from '../../simulator/data/clone.ts'
import { builtInName, classify, createEmpty, isObject } from '../../simulator/data/kind.ts'

export type Method = (...args: unknown[]) => unknown

/** Whether a value is an object or a function. */
export const isReference = (value: unknown): value is object => Object(value) === value

/** The proxies through which async methods are observed. */
export const asyncWrappers = new WeakSet<object>()

export const isAsyncMethod = (value: unknown): boolean =>
  asyncWrappers.has(value as object) ||
  (types.isAsyncFunction(value) && !types.isGeneratorFunction(value))

export const isClass = (value: unknown): boolean =>
  typeof value === 'function' &&
  Object.getOwnPropertyDescriptor(value, 'prototype')?.writable === false

/** The getters through which a report observes generated operations, with the item of each. */
export const observedItems = new WeakMap<object, unknown>()

/** Like `Object.getOwnPropertyDescriptor`, but an observed item remains a plain value. */
export function getOwnField(owner: object, key: PropertyKey): PropertyDescriptor | undefined {
  const field = Object.getOwnPropertyDescriptor(owner, key)
  if (field?.get === undefined || !observedItems.has(field.get)) return field
  const value = observedItems.get(field.get)
  return { value, writable: true, enumerable: true, configurable: true }
}

/** Reads an own field, and runs no getter. */
export const readField = (owner: object, key: PropertyKey): unknown =>
  getOwnField(owner, key)?.value

export const isMock = (value: object): boolean => Reflect.get(value, '_isMockFunction') === true

/** Whether it is a stream, an error, a URL or the like, which both sides use as it is. */
export function isPlatformObject(value: object): boolean {
  const kind = classify(value)
  if (kind === 'record' || kind === 'array') return false
  if (value instanceof Stream) return true
  return kind === 'opaque' && builtInName(value) !== 'Object' && !isIterator(value)
}

const isIterator = (value: object) => /Generator|Iterator/.test(builtInName(value))

export function isClassInstance(value: object): boolean {
  return ['instance', 'opaque'].includes(classify(value)) && !isPlatformObject(value)
}

/** Lists the prototypes of an object, except `Object.prototype`. */
export function listPrototypes(value: object): object[] {
  const prototype: object | null = Object.getPrototypeOf(value)
  if (prototype === null || Object.getPrototypeOf(prototype) === null) return []
  return [prototype, ...listPrototypes(prototype)]
}

export function isGetter(value: object, key: PropertyKey): boolean {
  const owners = [value, ...listPrototypes(value)]
  return owners.some((owner) => Object.getOwnPropertyDescriptor(owner, key)?.get)
}

/** Runs no getters. */
export function listOwnMethods(owner: object): [name: string, method: Method][] {
  const methods: [string, Method][] = []
  for (const name of Object.getOwnPropertyNames(owner)) {
    const value = readField(owner, name)
    if (name !== 'constructor' && typeof value === 'function') methods.push([name, value as Method])
  }
  return methods
}

/** Whether it is a function, or an object such as a cursor, which would not work as a copy. */
export function hasBehaviour(value: object): boolean {
  if (typeof value === 'function' || types.isProxy(value)) return true
  if (['array', 'binary', 'date'].includes(classify(value)) || isPlatformObject(value)) return false
  return (
    value instanceof EventEmitter ||
    isIterator(value) ||
    Symbol.asyncIterator in value ||
    Symbol.dispose in value ||
    listOwnMethods(value).length > 0 ||
    listPrototypes(value)
      .flatMap(listOwnMethods)
      .some(
        ([name, method]) =>
          name === 'then' || types.isAsyncFunction(method) || asyncWrappers.has(method),
      )
  )
}

/** Whether its synchronous methods seem to act on the fake, as those of a message or a lock do. */
export function isHandle(value: object): boolean {
  const methods = [value, ...listPrototypes(value)].flatMap(listOwnMethods)
  return methods.some(([name]) => ['ack', 'nack', 'release'].includes(name))
}

/** Whether it may be stored data, unlike a function, a query, a cursor or a stream. */
export function mayBeRow(value: object): boolean {
  if (typeof value === 'function' || types.isProxy(value) || isPlatformObject(value)) return false
  const isQuery = 'then' in value && typeof value.then === 'function'
  return !(isQuery || isIterator(value) || Symbol.asyncIterator in value)
}

/** A frozen instance is a value or a constant, which code may compare by identity. */
export function canCopy(value: object): boolean {
  const kind = classify(value)
  if (kind === 'opaque' || isPlatformObject(value)) return false
  return kind !== 'instance' || !Object.isFrozen(value)
}

/** Deeper objects are filled in afterwards, so that a long chain cannot overflow the stack. */
const recursionDepthMax = 500

/**
 * Copies a value with its classes, cycles and all own properties. Unlike `clone`, it keeps symbol
 * keys, which query languages use as operators.
 * @param replace Returns the substitute for an object or function, or `undefined` to have it copied.
 * @param copies Receives the copy of each object.
 */
export function copyValue<Value>(
  root: Value,
  replace: (value: object) => object | undefined,
  copies = new Map<object, object>(),
): Value {
  const deferred: (readonly [value: object, copy: object])[] = []
  function visit(value: unknown, depth: number): unknown {
    if (!isReference(value)) return value
    const existing = copies.get(value) ?? replace(value)
    if (existing !== undefined) return existing
    if (!isObject(value) || !canCopy(value)) return value
    const kind = classify(value)
    const isLeaf = kind === 'binary' || kind === 'date'
    const copy = isLeaf ? clone(value) : createEmpty(value, kind)
    copies.set(value, copy)
    if (isLeaf) return copy
    if (depth < recursionDepthMax) fill(value, copy, depth + 1)
    else deferred.push([value, copy])
    return copy
  }
  function fill(value: object, copy: object, depth: number): void {
    const kind = classify(value)
    if (kind === 'set' && types.isSet(value))
      for (const item of value) Set.prototype.add.call(copy, visit(item, depth))
    if (kind === 'map' && types.isMap(value))
      for (const [key, item] of value)
        Map.prototype.set.call(copy, visit(key, depth), visit(item, depth))
    for (const key of Reflect.ownKeys(value)) {
      const field = getOwnField(value, key)!
      if ('value' in field) field.value = visit(field.value, depth)
      defineField(copy, key, field)
    }
  }
  const result = visit(root, 0)
  for (const [value, copy] of deferred) fill(value, copy, 0)
  return result as Value
}

/** Has the effect of `Object.defineProperty`, which is several times slower than an assignment. */
export function defineField(target: object, key: PropertyKey, field: PropertyDescriptor): void {
  const isOrdinary = field.enumerable && field.configurable && !(key in target)
  if (field.writable && (isOrdinary || (key === 'length' && Array.isArray(target))))
    (target as Record<PropertyKey, unknown>)[key] = field.value
  else Object.defineProperty(target, key, field)
}

/** Returns a function that lists the fields which have been assigned since this call. */
export function watchFields(value: object): () => [name: string, value: unknown][] {
  const before = new Map<string, unknown>()
  for (const name of Object.getOwnPropertyNames(value)) before.set(name, readField(value, name))
  return () =>
    Object.getOwnPropertyNames(value)
      .filter((name) => !Object.is(readField(value, name), before.get(name)))
      .map((name) => [name, readField(value, name)])
}
