// Each real process has a driver of its own, whereas a fake's object may serve several. So a function
// that a process assigns to such an object is hidden from the other processes.

import { getOrCreate } from '../../../simulator/data/collections.ts'

type Method = (...args: unknown[]) => unknown

/** The listeners that any process has assigned, as their fakes hold them. */
const storedListeners = new WeakSet<object>()

export class AssignedFunctions {
  private readonly byTarget = new WeakMap<object, Map<PropertyKey, Method>>()

  /** Returns `null` if the process sees the fake's own value, which is `stored`. */
  find(target: object, key: PropertyKey, stored: unknown): { readonly value: unknown } | null {
    const value = this.byTarget.get(target)?.get(key)
    return value !== undefined || storedListeners.has(stored as object) ? { value } : null
  }

  /** The replacement of a method, such as a wrapper that logs, does not reach the fake. */
  set(target: object, key: PropertyKey, value: Method, createListener: () => Method): boolean {
    getOrCreate(this.byTarget, target, () => new Map()).set(key, value)
    const stored: unknown = Reflect.get(target, key)
    const isMethod = typeof stored === 'function' && !storedListeners.has(stored)
    if (isMethod && !/^on(?!ce$)./.test(String(key))) return true
    const listener = createListener()
    storedListeners.add(listener)
    return Reflect.set(target, key, listener)
  }

  delete(target: object, key: PropertyKey): void {
    this.byTarget.get(target)?.delete(key)
  }
}
