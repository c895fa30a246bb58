import { cloneGraph } from './clone.ts'
import { type Fields, setField } from './kind.ts'
import { unwrapProxy } from './tracked-proxy.ts'

export type StructuredClone = (...parameters: unknown[]) => unknown

/** The most fields and elements of a small tree. This bounds the work lost on a larger one. */
const valuesMax = 16

const needsNativeClone = Symbol()

/**
 * Wraps `structuredClone` for simulated code.
 *
 * The native function rejects proxies, and when the scenario simulates storage latency, handlers
 * see long arrays and records through write-tracking proxies. It also takes microseconds for the
 * smallest record, such as a log entry, so those are copied here.
 */
export function wrapStructuredClone(structuredClone: StructuredClone): StructuredClone {
  return (...parameters) => {
    const [value, options] = parameters
    const copy = parameters.length === 1 ? new SmallTreeCopier().copy(value) : needsNativeClone
    if (copy !== needsNativeClone) return copy
    try {
      return structuredClone(...parameters)
    } catch (error) {
      if ((error as Error | null)?.name !== 'DataCloneError') throw error
      // `cloneGraph` unwraps the proxies. Any other cause of the error throws again.
      return structuredClone(cloneGraph({ value }).copy.value, options)
    }
  }
}

/** Copies a small tree of records and arrays. It calls no getter, so it can give up midway. */
class SmallTreeCopier {
  private readonly visited: object[] = []
  private valueCount = 0

  copy(value: unknown): unknown {
    if (typeof value === 'function' || typeof value === 'symbol') return needsNativeClone
    if (typeof value !== 'object' || value === null) return value
    if (this.visited.includes(value) || unwrapProxy(value) !== value) return needsNativeClone
    this.visited.push(value)
    const prototype = Object.getPrototypeOf(value)
    if (!Array.isArray(value))
      return prototype === Object.prototype ? this.copyFields(value, {}) : needsNativeClone
    return prototype === Array.prototype && value.length <= valuesMax
      ? this.copyFields(value, new Array(value.length))
      : needsNativeClone
  }

  private copyFields(source: object, target: object): unknown {
    const keys = Object.keys(source)
    this.valueCount += keys.length
    if (this.valueCount > valuesMax) return needsNativeClone
    for (const key of keys) {
      if (Object.getOwnPropertyDescriptor(source, key)!.get !== undefined) return needsNativeClone
      // Not the descriptor's value, because a proxy that records reads must see this one.
      const copy = this.copy((source as Fields)[key])
      if (copy === needsNativeClone) return copy
      setField(target as Fields, key, copy)
    }
    return target
  }
}
