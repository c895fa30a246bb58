// Emulated processes share the built-in objects of one JavaScript realm. This module keeps each
// process's monkey patches of those objects from leaking to the others.

import { jobs } from '../loop/jobs.ts'

/** The mutable parts of an object. */
interface ObjectSnapshot {
  readonly prototype: object | null
  readonly properties: ReadonlyMap<PropertyKey, PropertyDescriptor>
}

// Captured at load time, because a program may replace these too.
const {
  defineProperty,
  deleteProperty,
  getOwnPropertyDescriptor,
  getPrototypeOf,
  ownKeys,
  setPrototypeOf,
} = Reflect

/**
 * The objects shared by all processes and the simulator. Includes the real `globalThis`, which
 * sloppy-mode functions can get as `this`.
 */
const sharedObjects = new Set<unknown>([globalThis])

/** The original state of each shared object that the running process may have modified. */
const originals = new Map<object, ObjectSnapshot>()

/** Registers a value, and everything reachable from it, as shared by all processes. */
export function share<Value>(value: Value): Value {
  if (Object(value) !== value || sharedObjects.has(value)) return value
  sharedObjects.add(value)
  const { prototype, properties } = takeSnapshot(value as object)
  share(prototype)
  for (const property of properties.values()) share(property.value)
  return value
}

/**
 * The write barrier: the loader rewrites programs to call this with each object that they are about
 * to modify. Snapshots the object if it is shared.
 */
export function changing<Target>(target: Target): Target {
  if (sharedObjects.has(target) && !originals.has(target as object))
    originals.set(target as object, takeSnapshot(target as object))
  return target
}

/** Whether the running process may have modified a shared object. */
export const isPatched = (target: object): boolean => originals.has(target)

/**
 * One process's modifications to shared objects such as `Array.prototype`. They are applied while
 * it handles an event and reverted afterwards. A separate realm per process would take a
 * millisecond to create, and would start with unoptimized code in every run.
 */
export class SharedObjectPatches {
  private readonly snapshots = new Map<object, ObjectSnapshot>()

  apply(): void {
    if (this.snapshots.size > 0)
      for (const [target, snapshot] of this.snapshots)
        applySnapshot(changing(target), originals.get(target)!, snapshot)
  }

  revert(): void {
    if (originals.size === 0) return
    for (const [target, original] of originals) {
      const snapshot = takeSnapshot(target)
      if (applySnapshot(target, snapshot, original)) this.snapshots.set(target, snapshot)
      else this.snapshots.delete(target)
    }
    originals.clear()
  }
}

function takeSnapshot(target: object): ObjectSnapshot {
  const properties = new Map<PropertyKey, PropertyDescriptor>()
  for (const key of ownKeys(target)) properties.set(key, getOwnPropertyDescriptor(target, key)!)
  return { prototype: getPrototypeOf(target), properties }
}

/** Changes an object from one snapshot to another. Returns true if they differed. */
function applySnapshot(target: object, from: ObjectSnapshot, to: ObjectSnapshot): boolean {
  let differs = from.prototype !== to.prototype && setPrototypeOf(target, to.prototype)
  // `for…of` is slow here if the program patches the prototype of iterators, as core-js does.
  from.properties.forEach((_, key) => {
    if (!to.properties.has(key) && deleteProperty(target, key)) differs = true
  })
  to.properties.forEach((property, key) => {
    if (isSameDescriptor(property, from.properties.get(key))) return
    if (defineProperty(target, key, property)) differs = true
  })
  return differs
}

function isSameDescriptor(a: PropertyDescriptor, b: PropertyDescriptor | undefined): boolean {
  return (
    b !== undefined &&
    Object.is(a.value, b.value) &&
    a.get === b.get &&
    a.set === b.set &&
    a.writable === b.writable &&
    a.enumerable === b.enumerable
  )
}

/** Makes a new property on a shared object configurable, so that it can be reverted. */
function makeRemovable(
  target: object,
  key: PropertyKey,
  property: PropertyDescriptor,
): PropertyDescriptor {
  if (!sharedObjects.has(target)) return property
  return {
    ...property,
    configurable: getOwnPropertyDescriptor(changing(target), key)?.configurable !== false,
  }
}

/** Wraps `Object` or `Reflect` so that its mutating functions snapshot their target first. */
function createTrackingWrapper(original: object): object {
  const natives = original as Record<string, (...args: unknown[]) => unknown>
  const wrapper = Object.create(original)
  for (const name of [
    'assign',
    'set',
    'deleteProperty',
    'setPrototypeOf',
    'freeze',
    'seal',
    'preventExtensions',
  ]) {
    const native = natives[name]
    const isIrreversible = /^(freeze|seal|prevent)/.test(name)
    if (native === undefined) continue
    wrapper[name] = (target: object, ...rest: unknown[]) =>
      isIrreversible && sharedObjects.has(target) && !Object.isFrozen(target)
        ? jobs.owner.abortUnsupported(
            `${name}() of an object that all processes share`,
            'do not freeze or seal built-in objects',
          )
        : native(changing(target), ...rest)
  }
  const define = natives.defineProperty!
  wrapper.defineProperty = (target: object, key: PropertyKey, property: PropertyDescriptor) =>
    define(target, key, makeRemovable(target, key, property))
  if (original === Object)
    wrapper.defineProperties = (target: object, properties: PropertyDescriptorMap) => {
      if (!sharedObjects.has(target)) return Object.defineProperties(target, properties)
      for (const key of ownKeys(properties)) wrapper.defineProperty(target, key, properties[key])
      return target
    }
  return share(wrapper)
}

const [trackingObject, trackingReflect] = [Object, Reflect].map(createTrackingWrapper)

/** Returns the tracking wrapper for `Object` or `Reflect`, and any other value unchanged. */
export function reflecting(owner: unknown): unknown {
  if (owner === Object) return trackingObject
  return owner === Reflect ? trackingReflect : owner
}
