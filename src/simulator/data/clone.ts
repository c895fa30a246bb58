import { createDate } from './dates.ts'
import { explainOverflow } from './depth.ts'
import { isImmutable } from './freeze.ts'
import {
  type Binary,
  classify,
  createEmpty,
  type Fields,
  isFlatRecord,
  isObject,
  type Kind,
  setField,
} from './kind.ts'
import { unwrapProxy } from './tracked-proxy.ts'
import { isBuffer } from './validate.ts'

/**
 * A deep, mutable copy. It keeps the order of keys, classes, shared references and cycles.
 * Functions, and objects whose contents cannot be read, are not copied.
 */
export function clone<Value>(value: Value): Value {
  if (!isObject(value)) return value
  if (isFlatRecord(value)) return { ...value }
  return new Copier(new Map(), false).copyRoot(value) as Value
}

/** Like {@link clone}, with a name for the value in the error that says it is too deep. */
export function cloneNamed<Value>(value: Value, where: string): Value {
  if (!isObject(value) || isFlatRecord(value)) return clone(value)
  return new Copier(new Map(), false).copyRoot(value, undefined, where) as Value
}

/** Like {@link clone}, but slower: also keeps seals, every own property, and shared buffers. */
export const cloneExactly: typeof clone = (value) =>
  new ExactCopier(new Map(), false).copyRoot(value as object) as never

/** Like {@link clone}, but an object that occurs twice is copied twice, unless it contains itself. */
export function cloneAsTree<Value extends object>(value: Value): Value {
  return new TreeCopier(new Map(), false).copyRoot(value) as Value
}

/**
 * Like {@link clone}, for large graphs such as a whole simulation: immutable objects are shared,
 * and frozen ones stay frozen. Functions are shared too, so closures must not capture copied
 * objects.
 *
 * @param replacements Substitutes to use in the copy for some objects. Map an object to itself to
 *   share it.
 * @param previous A previous copy. Unchanged records and arrays are shared with it, so neither copy
 *   may be modified afterwards.
 */
export function cloneGraph<Root extends object>(
  root: Root,
  replacements: ReadonlyMap<object, unknown> = new Map(),
  previous?: Root,
): GraphCopy<Root> {
  const copies = new Map(replacements)
  const copy = new Copier(copies, true).copyRoot(root, previous) as Root
  return { copy, objects: copies.size - replacements.size }
}

/** A copy, and the number of objects that were copied. */
export interface GraphCopy<Root> {
  readonly copy: Root
  readonly objects: number
}

class Copier {
  protected readonly copies: Map<object, unknown>
  private readonly sharesImmutableObjects: boolean
  /** Objects of the previous copy that were already reused. Each may replace only one original. */
  private reused: Set<object> | null = null

  constructor(copies: Map<object, unknown>, sharesImmutableObjects: boolean) {
    this.copies = copies
    this.sharesImmutableObjects = sharesImmutableObjects
  }

  copyRoot(value: object, previous?: unknown, where?: string): unknown {
    try {
      return this.copy(value, previous)
    } catch (error) {
      throw explainOverflow(error, value, where)
    }
  }

  copy(value: object, previous?: unknown): unknown {
    const existing = this.copies.get(value)
    if (existing !== undefined) return existing
    if (!this.sharesImmutableObjects) return this.copyContents(value, previous)
    const original = unwrapProxy(value)
    if (original !== value) return this.copy(original, previous)
    if (!Object.isFrozen(value)) return this.copyContents(value, previous)
    return isImmutable(value) ? value : Object.freeze(this.copyContents(value, undefined))
  }

  private copyValue(value: unknown, previous?: unknown): unknown {
    return isObject(value) ? this.copy(value, previous) : value
  }

  private copyContents(value: object, previous: unknown): object {
    const kind = classify(value)
    switch (kind) {
      case 'record':
      case 'instance':
        return this.copyFields(value as Fields, kind, previous)
      case 'array':
        return this.copyArray(value as unknown[], Array.isArray(previous) ? previous : undefined)
      case 'map':
      case 'set':
        return this.copyCollection(value, kind, previous)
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

  protected register<Copy>(value: object, copy: Copy): Copy {
    this.copies.set(value, copy)
    return copy
  }

  /**
   * Uses an object of the previous copy instead of an identical new one, unless it is already in
   * use.
   */
  private reusePrevious(value: object, copy: object, previous: object): object {
    this.reused ??= new Set()
    if (this.reused.has(previous) || Object.isFrozen(previous)) return copy
    this.reused.add(previous)
    return this.register(value, previous)
  }

  private copyArray(array: readonly unknown[], previous: readonly unknown[] | undefined): object {
    const isPlain = Object.getPrototypeOf(array) === Array.prototype
    const copy = this.register(array, isPlain ? [] : createEmpty(array, 'array')) as unknown[]
    let isSame = isPlain && previous?.length === array.length
    for (let index = 0; index < array.length; index++) {
      const before = previous?.[index]
      const child = this.copyValue(array[index], before)
      // Holes stay holes: forEach and Object.keys skip them.
      const isPresent = child !== undefined || index in array
      if (isPresent) copy[index] = child
      isSame &&= Object.is(child, before) && isPresent === index in previous!
    }
    if (copy.length < array.length) copy.length = array.length
    return isSame ? this.reusePrevious(array, copy, previous!) : copy
  }

  private copyFields(fields: Fields, kind: Kind, candidate: unknown): object {
    const prototype: unknown = Object.getPrototypeOf(fields)
    const previous =
      isObject(candidate) && Object.getPrototypeOf(candidate) === prototype
        ? (candidate as Fields)
        : undefined
    if (prototype !== Object.prototype)
      return this.copyOwnFields(
        this.register(fields, createEmpty(fields, kind)) as Fields,
        fields,
        previous,
      )
    const copy = this.register(fields, { ...fields })
    for (const name in copy) {
      const child = copy[name]
      if (isObject(child)) copy[name] = this.copy(child, previous?.[name])
    }
    return previous !== undefined && hasSameFields(copy, previous)
      ? this.reusePrevious(fields, copy, previous)
      : copy
  }

  private copyOwnFields(copy: Fields, fields: Fields, previous?: Fields): Fields {
    for (const name of Object.keys(fields))
      setField(copy, name, this.copyValue(fields[name], previous?.[name]))
    return copy
  }

  private copyCollection(value: object, kind: 'map' | 'set', previous: unknown): object {
    const copy = this.register(value, createEmpty(value, kind))
    // The built-in methods, because those of a subclass may do more than store the value.
    if (kind === 'set')
      for (const child of value as Set<unknown>) Set.prototype.add.call(copy, this.copyValue(child))
    else
      for (const [key, child] of value as Map<unknown, unknown>) {
        const before: unknown =
          previous instanceof Map ? Map.prototype.get.call(previous, key) : undefined
        Map.prototype.set.call(copy, this.copyValue(key), this.copyValue(child, before))
      }
    return this.copyOwnFields(copy as Fields, value as Fields)
  }
}

/** An object's own keys, without the indices of a typed array, whose elements its buffer holds. */
export function listKeysBeyondBuffer(value: object): PropertyKey[] {
  return Reflect.ownKeys(value).slice(ArrayBuffer.isView(value) ? (value as Uint8Array).length : 0)
}

class ExactCopier extends Copier {
  override copy(value: object): unknown {
    if (this.copies.has(value)) return this.copies.get(value)
    const { buffer, byteOffset, byteLength, length = byteLength } = value as Uint8Array
    const copy = ArrayBuffer.isView(value)
      ? this.register(
          value,
          Reflect.construct(
            isBuffer(value) ? Uint8Array : value.constructor,
            [this.copy(buffer), byteOffset, length],
            value.constructor,
          ),
        )
      : super.copy(value)
    for (const key of listKeysBeyondBuffer(value)) {
      const field = Object.getOwnPropertyDescriptor(value, key)!
      if (isObject(field.value)) field.value = this.copy(field.value)
      Object.defineProperty(copy, key, field)
    }
    return Object.isExtensible(value) ? copy : Object.preventExtensions(copy)
  }
}

class TreeCopier extends Copier {
  override copy(value: object): unknown {
    if (this.copies.has(value)) return this.copies.get(value)
    const copy = super.copy(value)
    // Only the ancestors of the current object stay registered.
    this.copies.delete(value)
    return copy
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
