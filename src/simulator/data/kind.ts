import { readCode } from './source-text.ts'

/**
 * The kinds of object that can occur in node state and messages. Every function in this folder
 * dispatches on {@link classify}, so they all agree on what an object consists of.
 *
 * - `binary`: a typed array, a `DataView` or an `ArrayBuffer`.
 * - `instance`: a class instance whose contents are its enumerable fields.
 * - `opaque`: an object whose contents cannot be read, such as a `WeakMap`, a `Promise` or an
 *   instance of a class with `#private` fields.
 */
export type Kind = 'record' | 'array' | 'map' | 'set' | 'binary' | 'date' | 'instance' | 'opaque'

export type Fields = Record<string, unknown>

export type Binary = ArrayBufferView | ArrayBuffer

const kindsByPrototype = new WeakMap<object, Kind>()

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

/** Whether a value is a plain object, as opposed to an array, a collection or an instance. */
export function isRecord(value: unknown): value is Fields {
  return isObject(value) && classify(value) === 'record'
}

/** Whether an object is a plain record without nested objects. */
export function isFlatRecord(value: object): boolean {
  if (Object.getPrototypeOf(value) !== Object.prototype) return false
  for (const name in value) if (isObject((value as Fields)[name])) return false
  return true
}

/** The kind of an object, which may come from another realm (`node:vm`, an iframe). */
export function classify(value: object): Kind {
  if (Array.isArray(value)) return 'array'
  const prototype = Object.getPrototypeOf(value) as object | null
  if (prototype === Object.prototype || prototype === null) return 'record'
  let kind = kindsByPrototype.get(prototype)
  if (kind === undefined) {
    kind = classifyUncached(value, prototype)
    kindsByPrototype.set(prototype, kind)
  }
  return kind
}

function classifyUncached(value: object, prototype: object): Kind {
  if (ArrayBuffer.isView(value)) return 'binary'
  if (hasPrivateFields(prototype)) return 'opaque'
  switch (builtInName(value)) {
    case 'Object':
      return Object.getPrototypeOf(prototype) === null && 'hasOwnProperty' in prototype
        ? 'record'
        : 'instance'
    case 'Map':
      return 'map'
    case 'Set':
      return 'set'
    case 'ArrayBuffer':
      return 'binary'
    case 'Date':
      return 'date'
    default:
      return 'opaque'
  }
}

/** The use of a `#private` field, as written or as TypeScript, Babel and esbuild compile it. */
const privateAccess = /\bthis\.#|_classPrivateField|__private(?:Get|Set|Add)/

/** JavaScript has no reflection for `#private` fields; only the class's source text shows them. */
function hasPrivateFields(prototype: object | null): boolean {
  if (prototype === null) return false
  const type: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value
  if (typeof type === 'function' && privateAccess.test(readCode(type))) return true
  return hasPrivateFields(Object.getPrototypeOf(prototype))
}

/** The built-in type that an object is or extends: `Uint8Array` for a `Buffer`. */
export function builtInName(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1)
}

/**
 * Whether an object is a value of Temporal, such as an `Instant`. It is opaque, but immutable, so
 * copies share it, and its text has all its contents. A subclass or a polyfill may differ.
 */
export function isTemporal(value: object): boolean {
  return (
    classify(value) === 'opaque' &&
    builtInName(value).startsWith('Temporal.') &&
    /^function \w+\(\) \{\s*\[native code]/.test(String(value.constructor))
  )
}

/** The elements of a typed array, or the bytes of a buffer or a `DataView`. Not a copy. */
export function binaryElements(value: Binary): ArrayLike<number | bigint> {
  if (!ArrayBuffer.isView(value)) return new Uint8Array(value)
  return 'length' in value
    ? (value as Uint8Array)
    : new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
}

/** From this many bytes on, a fast path for binary data is worth its setup. */
export const longBinaryMin = 256

export function isLongBinary(value: object): value is Binary {
  return classify(value) === 'binary' && (value as Binary).byteLength >= longBinaryMin
}

/** Not a copy. */
export function viewBinary(value: Binary): DataView {
  return ArrayBuffer.isView(value)
    ? new DataView(value.buffer, value.byteOffset, value.byteLength)
    : new DataView(value)
}

/**
 * Returns a readable representation of an opaque object: the result of its `toJSON`, or the text of
 * an error or a regular expression. `undefined` if there is none.
 */
export function readOpaqueContents(value: object): unknown {
  const { toJSON } = value as { readonly toJSON?: unknown }
  if (typeof toJSON === 'function') return toJSON.call(value)
  const name = builtInName(value)
  return name === 'Error' || name === 'RegExp' ? [String(value), { ...value }] : undefined
}

/** Reads an own field. Plain indexing would find `constructor` or `__proto__` in every record. */
export function getField<Value>(
  fields: Readonly<Record<string, Value>>,
  name: string,
): Value | undefined {
  return Object.hasOwn(fields, name) ? fields[name] : undefined
}

/** Whether every object has a member of this name, such as `constructor` or `__proto__`. */
export const isInheritedName = (name: string): boolean => name in Object.prototype

/** Sets an own field. Plain assignment to `__proto__` would replace the prototype instead. */
export function setField(fields: Fields, name: string, value: unknown): void {
  if (name !== '__proto__') fields[name] = value
  else
    Object.defineProperty(fields, name, {
      value,
      enumerable: true,
      configurable: true,
      writable: true,
    })
}

/** A record, array, map, set or instance with the prototype of `value`, and nothing in it. */
export function createEmpty(value: object, kind: Kind): object {
  const prototype = Object.getPrototypeOf(value) as object | null
  if (prototype === Object.prototype) return {}
  const empty =
    kind === 'array' ? [] : kind === 'map' ? new Map() : kind === 'set' ? new Set() : null
  if (empty === null) return Object.create(prototype)
  return Object.getPrototypeOf(empty) === prototype
    ? empty
    : Object.setPrototypeOf(empty, prototype)
}

/** The values that an object holds directly. A map's keys and values alternate. */
export function listChildren(value: object, kind: Kind = classify(value)): readonly unknown[] {
  switch (kind) {
    case 'array':
      return value as unknown[]
    case 'record':
    case 'instance':
      return Object.values(value)
    case 'map': {
      // `flat` is many times slower.
      const parts: unknown[] = []
      for (const [key, member] of value as Map<unknown, unknown>) parts.push(key, member)
      return parts
    }
    case 'set':
      return [...(value as Set<unknown>)]
    case 'binary':
    case 'date':
    case 'opaque':
      return []
  }
}

/** The name of an object's class, for display. */
export function className(value: object): string {
  return (value.constructor as { readonly name?: string } | undefined)?.name || builtInName(value)
}
