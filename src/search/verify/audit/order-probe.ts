/**
 * Detects whether code depends on the order of a record's keys. The order is observable only by
 * enumerating the keys (`Object.keys`, `for…in`, a spread, `JSON.stringify`), which a proxy can
 * intercept. Code that enumerates none behaves the same for every order, so one run covers them
 * all.
 */
import { clone } from '../../../simulator/data/clone.ts'
import { classify, type Fields, isObject, setField } from '../../../simulator/data/kind.ts'
import { findUnsupported } from '../../../simulator/data/validate.ts'

/** Node's `util.inspect` bypasses the traps of a proxy, but looks this method up on its target. */
const inspect = Symbol.for('nodejs.util.inspect.custom')

export class OrderProbe {
  /** Whether the keys of a watched record have been listed. */
  hasFired = false

  private readonly traps: ProxyHandler<object> = {
    ownKeys: (record) => {
      this.hasFired = true
      return Reflect.ownKeys(record)
    },
  }

  private readonly inspectTrap: PropertyDescriptor = {
    get: () => {
      this.hasFired = true
    },
  }

  /** A copy of a value in which every record with several keys is watched. */
  watch<Value>(value: Value): Value {
    return this.wrap(clone(value), new Map()) as Value
  }

  /** Replaces records by proxies, in place. Two references to one record get the same proxy. */
  private wrap(value: unknown, wrapped: Map<object, object>): unknown {
    if (!isObject(value)) return value
    const known = wrapped.get(value)
    if (known !== undefined) return known
    const kind = classify(value)
    const keys = kind === 'record' || kind === 'array' ? Object.keys(value) : []
    const result =
      kind === 'record' && keys.length > 1
        ? new Proxy(Object.defineProperty(value, inspect, this.inspectTrap), this.traps)
        : value
    wrapped.set(value, result)
    for (const key of keys) {
      const part = (value as Fields)[key]
      if (isObject(part)) setField(value as Fields, key, this.wrap(part, wrapped))
    }
    if (kind === 'map' || kind === 'set') this.wrapEntries(value as Collection, wrapped)
    return result
  }

  private wrapEntries(collection: Collection, wrapped: Map<object, object>): void {
    const entries = [...collection.entries()]
    collection.clear()
    for (const [key, part] of entries)
      if ('set' in collection) collection.set(this.wrap(key, wrapped), this.wrap(part, wrapped))
      else collection.add(this.wrap(part, wrapped))
  }
}

type Collection = Map<unknown, unknown> | Set<unknown>

/** Whether a value contains a record with several keys, without which it has only one order. */
export function hasKeyOrder(value: unknown): boolean {
  return !!findUnsupported(value, (part, kind) =>
    kind === 'record' && Object.keys(part!).length > 1 ? '' : null,
  )
}
