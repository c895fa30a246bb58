// Finds the user's functions that a step of a shipped node calls, such as the `apply` of a state
// machine. The node gets a copy of its options in which those functions record their calls. Only
// the objects that lead to such a function are copied, and all others keep their identity. The
// functions still get their own object as `this`, so neither their calls of each other nor those of
// a property are recorded.

import { getOrCreate } from '../../simulator/data/collections.ts'
import { classify, createEmpty, type Fields, isObject } from '../../simulator/data/kind.ts'
import type { FunctionWatcher } from '../../simulator/node/function-watcher.ts'
import { isUserSource, type UserFunction } from './step-locations.ts'
import type { SourceLocator } from './step-sources.ts'

type Callable = (...args: unknown[]) => unknown

export class UserFunctionRecorder implements FunctionWatcher {
  private readonly locator: SourceLocator
  private readonly sources = new Map<unknown, string | null>()
  private readonly standIns = new WeakMap<object, object>()
  private readonly calls = new Map<string, UserFunction>()

  constructor(locator: SourceLocator) {
    this.locator = locator
  }

  watch<Value>(value: Value): Value {
    if (!isObject(value)) return value
    if (!this.standIns.has(value)) {
      // A cycle leads back to the original.
      this.standIns.set(value, value)
      this.standIns.set(value, this.createStandIn(value))
    }
    return this.standIns.get(value) as Value
  }

  recordCall(name: string, called: unknown): void {
    const source = this.locate(called)
    if (source !== null) this.calls.set(`${name} ${source}`, { name, source })
  }

  /** Returns the functions that were called since the last time, in the order of their first calls. */
  takeCalls(): UserFunction[] {
    const calls = [...this.calls.values()]
    this.calls.clear()
    return calls
  }

  /** Returns `null` unless the function is the user's. */
  private locate(value: unknown): string | null {
    if (typeof value !== 'function') return null
    const source = getOrCreate(this.sources, value, () => this.locator(value))
    return isUserSource(source) ? source : null
  }

  private createStandIn(original: object): object {
    const kind = classify(original)
    if (kind === 'instance' || kind === 'opaque') return this.createInstanceStandIn(original)
    if (kind !== 'record' && kind !== 'array') return original
    const fields = Object.entries(original).map(([name, value]) => [
      name,
      this.locate(value) === null ? this.watch(value) : this.watchMethod(original, name),
    ])
    if (fields.every(([name, value]) => Object.is(value, (original as Fields)[name])))
      return original
    return Object.assign(createEmpty(original, kind), Object.fromEntries(fields))
  }

  /** An instance cannot be copied, because it may have private fields. */
  private createInstanceStandIn(original: object): object {
    if (!listMethods(original).some((method) => this.locate(method) !== null)) return original
    return new Proxy(Object.create(original), {
      get: (_target, name: string) => {
        const value = (original as Fields)[name]
        return typeof value === 'function' ? this.watchMethod(original, name) : value
      },
    })
  }

  private watchMethod(owner: object, name: string): Callable {
    return new Proxy((owner as Fields)[name] as Callable, {
      apply: (method, _standIn, args) => {
        this.recordCall(name, method)
        return Reflect.apply(method, owner, args)
      },
    })
  }
}

/** Lists an object's own and inherited functions, without evaluating getters. */
function listMethods(object: object | null): unknown[] {
  if (object === null || object === Object.prototype) return []
  const own = Object.entries(Object.getOwnPropertyDescriptors(object)).flatMap(
    ([name, { value }]) => (typeof value === 'function' && name !== 'constructor' ? [value] : []),
  )
  return [...own, ...listMethods(Object.getPrototypeOf(object))]
}
