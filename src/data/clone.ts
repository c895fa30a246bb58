import { createDate } from './dates.ts'
import { isImmutable } from './freeze.ts'
import {
  type Binary,
  classify,
  createEmpty,
  type Fields,
  isObject,
  type Kind,
  setField,
} from './kind.ts'
import { unwrapProxy } from './tracked-proxy.ts'

/**
 * A deep, mutable copy. It keeps the order of keys, classes, shared references and cycles.
 * Functions, and objects whose contents cannot be read, are not copied.
 */
export function clone<Value>(value: Value): Value {
  return isObject(value) ? (new Copier(new Map(), false).copy(value, undefined) as Value) : value
}

/**
 * Like {@link clone}, for large graphs such as a whole simulation: immutable objects are shared,
 * and frozen ones stay frozen. Functions are shared too, so closures must not capture copied
 * objects.
 *
 * @param replacements Substitutes to use in the copy for some objects. Map an object to itself to
 *   share it.
 * @param earlier A previous copy. Unchanged records and arrays are shared with it, so neither copy
 *   may be modified afterwards.
 */
export function cloneGraph<Root extends object>(
  root: Root,
  replacements: ReadonlyMap<object, unknown> = new Map(),
  earlier?: Root,
): GraphCopy<Root> {
  const copies = new Map(replacements)
  const copy = new Copier(copies, true).copy(root, earlier) as Root
  return { copy, objects: copies.size - replacements.size }
}

/** A copy, and the number of objects that were copied. */
export interface GraphCopy<Root> {
  readonly copy: Root
  readonly objects: number
}

class Copier {
  private readonly copies: Map<object, unknown>
  private readonly sharesImmutable: boolean
  /** Objects of the earlier copy that were already reused. Each may replace only one original. */
  private reused: Set<object> | null = null

  constructor(copies: Map<object, unknown>, sharesImmutable: boolean) {
    this.copies = copies
    this.sharesImmutable = sharesImmutable
  }

  copy(value: object, earlier: unknown): unknown {
    const existing = this.copies.get(value)
    if (existing !== undefined) return existing
    if (!this.sharesImmutable) return this.copyContents(value, earlier)
    const original = unwrapProxy(value)
    if (original !== value) return this.copy(original, earlier)
    if (!Object.isFrozen(value)) return this.copyContents(value, earlier)
    return isImmutable(value) ? value : Object.freeze(this.copyContents(value, undefined))
  }

  private copyValue(value: unknown, earlier?: unknown): unknown {
    return isObject(value) ? this.copy(value, earlier) : value
  }

  private copyContents(value: object, earlier: unknown): object {
    const kind = classify(value)
    switch (kind) {
      case 'record':
      case 'instance':
        return this.copyFields(value as Fields, kind, earlier)
      case 'array':
        return this.copyArray(value as unknown[], Array.isArray(earlier) ? earlier : undefined)
      case 'map':
      case 'set':
        return this.copyCollection(value, kind, earlier)
      case 'binary':
        return this.register(value, copyBinary(value as Binary))
      case 'date':
        return this.register(
          value,
          Object.setPrototypeOf(createDate(Number(value)), Object.getPrototypeOf(value)),
        )
      case 'opaque':
        return value
    }
  }

  private register<Copy>(value: object, copy: Copy): Copy {
    this.copies.set(value, copy)
    return copy
  }

  /** Uses an object of the earlier copy instead of an identical new one, if it is still free. */
  private reuse(value: object, copy: object, earlier: object): object {
    this.reused ??= new Set()
    if (this.reused.has(earlier) || Object.isFrozen(earlier)) return copy
    this.reused.add(earlier)
    return this.register(value, earlier)
  }

  private copyArray(array: readonly unknown[], earlier: readonly unknown[] | undefined): object {
    const isPlain = Object.getPrototypeOf(array) === Array.prototype
    const copy = this.register(array, isPlain ? [] : createEmpty(array, 'array')) as unknown[]
    let isSame = isPlain && earlier?.length === array.length
    for (let index = 0; index < array.length; index++) {
      const before = earlier?.[index]
      const part = this.copyValue(array[index], before)
      // Holes stay holes: forEach and Object.keys skip them.
      const isPresent = part !== undefined || index in array
      if (isPresent) copy[index] = part
      isSame &&= Object.is(part, before) && isPresent === index in earlier!
    }
    if (copy.length < array.length) copy.length = array.length
    return isSame ? this.reuse(array, copy, earlier!) : copy
  }

  private copyFields(fields: Fields, kind: Kind, candidate: unknown): object {
    const prototype: unknown = Object.getPrototypeOf(fields)
    const earlier =
      isObject(candidate) && Object.getPrototypeOf(candidate) === prototype
        ? (candidate as Fields)
        : undefined
    if (prototype !== Object.prototype)
      return this.fill(this.register(fields, createEmpty(fields, kind)) as Fields, fields, earlier)
    const copy = this.register(fields, { ...fields })
    for (const name in copy) {
      const part = copy[name]
      if (isObject(part)) copy[name] = this.copy(part, earlier?.[name])
    }
    return earlier !== undefined && hasSameFields(copy, earlier)
      ? this.reuse(fields, copy, earlier)
      : copy
  }

  private fill(copy: Fields, fields: Fields, earlier?: Fields): Fields {
    for (const name of Object.keys(fields))
      setField(copy, name, this.copyValue(fields[name], earlier?.[name]))
    return copy
  }

  private copyCollection(value: object, kind: 'map' | 'set', earlier: unknown): object {
    const copy = this.register(value, createEmpty(value, kind))
    // The built-in methods, because those of a subclass may do more than store the value.
    if (kind === 'set')
      for (const part of value as Set<unknown>) Set.prototype.add.call(copy, this.copyValue(part))
    else
      for (const [key, part] of value as Map<unknown, unknown>) {
        const before: unknown =
          earlier instanceof Map ? Map.prototype.get.call(earlier, key) : undefined
        Map.prototype.set.call(copy, this.copyValue(key), this.copyValue(part, before))
      }
    return this.fill(copy as Fields, value as Fields)
  }
}

/** Whether two records have the same keys in the same order, with `Object.is`-equal values. */
function hasSameFields(a: Fields, b: Fields): boolean {
  const names = Object.keys(b)
  let index = 0
  for (const name in a) if (names[index++] !== name || !Object.is(a[name], b[name])) return false
  return index === names.length
}

function copyBinary(value: Binary): Binary {
  if (!ArrayBuffer.isView(value)) return value.slice(0)
  // Not `value.slice()`, because Buffer's `slice` returns a view of the same memory.
  if ('length' in value) return Uint8Array.prototype.slice.call(value)
  return new DataView(value.buffer.slice(value.byteOffset, value.byteOffset + value.byteLength))
}
