// Reads and replaces the texts in any data: its strings, keys and bytes. The data may be the user's
// live objects, so it may be cyclic, is never modified, and has none of its getters called.

import { types } from 'node:util'
import { type Binary, classify, createEmpty, isObject } from '../../simulator/data/kind.ts'

/** The last keys that lead to a value. */
export type Path = readonly unknown[]

/** The field of a packet that has its data, with one character per byte. */
export const bytesField = 'bytes'

const pathLengthMax = 8
/** Test runners print these even if they are inherited or not enumerable. */
const errorFields = ['name', 'message', 'stack', 'cause', 'code', 'errors']

/** A member of a list or set has no key. */
type Entry = readonly [key: unknown, value: unknown]

export function* listTexts(root: unknown): Generator<[text: string, path: Path]> {
  for (const [object, path] of findObjects([root])) {
    if (classify(object) === 'binary') yield [readBytes(object as Binary), [bytesField]]
    for (const [key, value] of listEntries(object)) {
      if (typeof key === 'string') yield [key, []]
      if (typeof value === 'string') yield [value, extendPath(path, key)]
    }
  }
}

/** Returns a deep copy, or the data itself if no text changes. Bytes must keep their length. */
export function replaceTexts<Data>(
  root: Data,
  replace: (text: string, path: Path) => string,
): Data {
  let hasChanged = false
  const replaceText = (text: string, path: Path) => {
    const result = replace(text, path)
    hasChanged ||= result !== text
    return result
  }
  const holder = [root]
  const paths = findObjects(holder)
  const copies = new Map<unknown, object>()
  for (const object of paths.keys()) copies.set(object, startCopy(object, replaceText))
  const copyPart = (part: unknown, path: Path) =>
    typeof part === 'string' ? replaceText(part, path) : (copies.get(part) ?? part)
  for (const [object, path] of paths) {
    const copy = copies.get(object)!
    for (const [key, value] of listEntries(object)) {
      const [name, child] = [copyPart(key, []), copyPart(value, extendPath(path, key))]
      if (Array.isArray(copy)) Array.prototype.push.call(copy, child)
      else if (types.isSet(copy)) Set.prototype.add.call(copy, child)
      else if (types.isMap(copy)) Map.prototype.set.call(copy, name, child)
      else defineLike(object, key as string, copy, name as string, child)
    }
  }
  return hasChanged ? (copies.get(holder) as Data[])[0]! : root
}

/** Returns a copy that can be modified. The original may be frozen, or be thrown again. */
export function copyError(error: Error): Error {
  const copy = createEmptyError(error)
  for (const [key, value] of listEntries(error) as [string, unknown][])
    defineLike(error, key, copy, key, value)
  return copy
}

export function isError(value: unknown): value is Error {
  return value instanceof Error || types.isNativeError(value)
}

/** Returns the readable objects with their shortest paths. */
function findObjects(root: object): Map<object, Path> {
  const paths = new Map<object, Path>([[root, []]])
  const add = (part: unknown, path: Path, key?: unknown) => {
    if (isReadable(part) && !paths.has(part)) paths.set(part, extendPath(path, key))
  }
  for (const [object, path] of paths)
    for (const [key, value] of listEntries(object)) {
      add(key, [])
      add(value, path, key)
    }
  return paths
}

function isReadable(value: unknown): value is object {
  if (!isObject(value) || types.isProxy(value)) return false
  return isError(value) || !['opaque', 'date'].includes(classify(value))
}

function listEntries(object: object): readonly Entry[] {
  if (Array.isArray(object) || types.isSet(object))
    return Array.from(object as Iterable<unknown>, (item) => [undefined, item])
  if (types.isMap(object)) return [...object]
  if (classify(object) === 'binary') return []
  const own = Object.keys(object).map((key): Entry => {
    const { value, get } = Object.getOwnPropertyDescriptor(object, key)!
    return [key, isError(object) && get ? Reflect.get(object, key) : value]
  })
  if (!isError(object)) return own
  const printed = errorFields.map((key): Entry => [key, Reflect.get(object, key)])
  return [...new Map([...own, ...printed.filter(([, value]) => value !== undefined)])]
}

function startCopy(object: object, replace: (text: string, path: Path) => string): object {
  if (isError(object)) return createEmptyError(object)
  const kind = classify(object)
  if (kind !== 'binary') return createEmpty(object, kind)
  const bytes = readBytes(object as Binary)
  const replaced = replace(bytes, [bytesField])
  if (replaced === bytes) return object
  const { buffer } = Uint8Array.from(Buffer.from(replaced, 'latin1'))
  if (!ArrayBuffer.isView(object)) return buffer
  return Buffer.isBuffer(object)
    ? Buffer.from(buffer)
    : Reflect.construct(object.constructor, [buffer])
}

function createEmptyError(error: Error): Error {
  return Object.setPrototypeOf(new Error(), Object.getPrototypeOf(error))
}

function defineLike(original: object, key: string, copy: object, name: string, value: unknown) {
  const enumerable = Object.prototype.propertyIsEnumerable.call(original, key)
  Object.defineProperty(copy, name, { value, enumerable, configurable: true, writable: true })
}

function readBytes(binary: Binary): string {
  const bytes = ArrayBuffer.isView(binary)
    ? Buffer.from(binary.buffer, binary.byteOffset, binary.byteLength)
    : Buffer.from(binary)
  return bytes.toString('latin1')
}

function extendPath(path: Path, key: unknown): Path {
  return key === undefined ? path : [...path.slice(1 - pathLengthMax), key]
}
