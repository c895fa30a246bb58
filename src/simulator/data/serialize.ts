/**
 * Serializes values as JSON text, for saved failures, recordings and exports. A JSON value is
 * written exactly as `JSON.stringify` writes it. Any other data becomes a tagged record, such as
 * `{"$lightcone":"Set","value":[1,2]}` or `{"$lightcone":"number","value":"Infinity"}`.
 *
 * Other values follow JSON's rules: a class instance is written by its `toJSON` or its fields, and
 * a function is omitted. An object that occurs twice is written twice, unless it contains itself.
 * In a dense graph (see `graph.ts`) it is written once, with an id, and then only as that id.
 *
 * An *exact* field also keeps what `equal` ignores but code can observe: a `Buffer`'s class, a null
 * prototype, `-0`, fields that are `undefined`, and which objects are the same.
 */

import { createDate } from './dates.ts'
import { explainOverflow } from './depth.ts'
import { isSmallTree, measureGraph, RepeatFinder } from './graph.ts'
import {
  type Binary,
  binaryElements,
  builtInName,
  classify,
  className,
  type Fields,
  getField,
  isLongBinary,
  isObject,
  type Kind,
  listChildren,
  longBinaryMin,
  setField,
  viewBinary,
} from './kind.ts'
import { isBuffer } from './validate.ts'

const tagKey = '$lightcone'

const typedArrays = {
  Int8Array,
  Uint8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint16Array,
  Int32Array,
  Uint32Array,
  Float32Array,
  Float64Array,
  BigInt64Array,
  BigUint64Array,
}

export interface SerializeOptions {
  /** Whether dates and `Buffer`s are written by their `toJSON` too, instead of being tagged. */
  readonly prefersToJson?: { readonly date: boolean; readonly binary: boolean }
  /** Returns the object to write in place of one that has no `toJSON`. */
  readonly getContents?: (value: object) => object
  /** Is called for each object that {@link deserialize} will return without its class. */
  readonly onLostPrototype?: (value: object) => void
  /** Makes long binary data compact. */
  readonly usesBase64?: boolean
  /** Selects the exact fields. */
  readonly isExactField?: (owner: object, name: string) => boolean
}

/**
 * JSON text from which {@link deserialize} makes an `equal` value, with its keys in order.
 */
export function serialize(value: unknown, options: SerializeOptions = {}): string {
  return JSON.stringify(toJsonValue(value, options))
}

/** Node's `Buffer`, which the engine does not name. By default, one is read as a `Uint8Array`. */
export interface BufferClass {
  from(bytes: number[]): Uint8Array
}

/** @throws SyntaxError if the text is not JSON, or has a malformed tagged record. */
export function deserialize(text: string, buffers?: BufferClass): unknown {
  const json: unknown = JSON.parse(text)
  return text.includes(tagKey) ? fromJsonValue(json, buffers) : json
}

/** The JSON value that {@link serialize} writes, for callers that lay out the text themselves. */
export function toJsonValue(value: unknown, options: SerializeOptions = {}): unknown {
  try {
    return encode(value, { options, ancestors: [], repeats: new RepeatFinder(value) })
  } catch (error) {
    throw explainOverflow(error, value)
  }
}

/** The inverse of {@link toJsonValue}. It reuses, and changes, the objects that it is given. */
export function fromJsonValue(json: unknown, buffers: BufferClass = Uint8Array): unknown {
  return decode(json, { ancestors: [], shared: new Map(), buffers })
}

/** JSON does not look inside maps and sets, nor at the fields of an object that has `toJSON`. */
const jsonWalk = {
  listParts: (object: object) =>
    'toJSON' in object || ArrayBuffer.isView(object) ? [] : Object.values(object),
}

/**
 * Returns the result of `JSON.stringify`, falling back to {@link serialize} if that throws (on a
 * bigint or a cycle). Use it only for hashes that are defined by JSON text: it loses the contents
 * of maps and sets.
 */
export function lossyJson(value: unknown): string {
  if (!isSmallTree(value, jsonWalk) && measureGraph(value, jsonWalk).isDense)
    return serialize(value)
  try {
    return JSON.stringify(value) ?? ''
  } catch {
    return serialize(value)
  }
}

function createTagged(tag: string, value?: unknown): Fields {
  return { [tagKey]: tag, value }
}

interface Encoding {
  readonly options: SerializeOptions
  readonly ancestors: object[]
  readonly repeats: Pick<RepeatFinder, 'isRepeat' | 'getId'>
  /** Set within an exact field. */
  readonly isExact?: true
}

/** Lists the objects that a value contains or is, each with its number of references. */
function countReferences(root: unknown): Map<object, number> {
  const counts = new Map<object, number>(isObject(root) ? [[root, 1]] : [])
  for (const object of counts.keys())
    for (const child of listChildren(object))
      if (isObject(child)) counts.set(child, (counts.get(child) ?? 0) + 1)
  return counts
}

/** Its ids are negative, so that they differ from those of a dense graph around it. */
function encodeExactly(value: unknown, { options }: Encoding): unknown {
  const counts = countReferences(value)
  const ids = new Map<object, number>()
  const isRepeat = (object: object) => {
    if (ids.has(object)) return true
    if (counts.get(object)! > 1) ids.set(object, -ids.size - 1)
    return false
  }
  const repeats = { isRepeat, getId: (object: object) => ids.get(object) }
  return encode(value, { options, ancestors: [], repeats, isExact: true })
}

/** Describes a part of a value that not even an exact field can hold; `null` if there is none. */
export function describeUnserializable(value: object): string | null {
  for (const object of countReferences(value).keys()) {
    if (losesPrototype(object, classify(object)) && !isBuffer(object))
      return `an instance of ${className(object)}`
    for (const child of listChildren(object))
      if (typeof child === 'function' || typeof child === 'symbol') return `a ${typeof child}`
  }
  return null
}

function encode(value: unknown, encoding: Encoding): unknown {
  if (encoding.isExact && Object.is(value, -0)) return createTagged('number', '-0')
  if (typeof value === 'number')
    return Number.isFinite(value) ? value : createTagged('number', `${value}`)
  if (typeof value === 'bigint') return createTagged('bigint', `${value}`)
  if (value === undefined) return createTagged('undefined')
  if (!isObject(value)) return value
  const { options, ancestors, repeats } = encoding
  const level = ancestors.indexOf(value)
  if (level >= 0) return createTagged('cycle', ancestors.length - level)
  const kind = classify(value)
  if (options.onLostPrototype && losesPrototype(value, kind)) options.onLostPrototype(value)
  const { toJSON } = value as { readonly toJSON?: unknown }
  if (
    typeof toJSON === 'function' &&
    ((kind !== 'binary' && kind !== 'date') || options.prefersToJson?.[kind])
  ) {
    const replacement: unknown = toJSON.call(value)
    if (replacement !== value) return encode(replacement, encoding)
  }
  if (repeats.isRepeat(value)) return createTagged('repeat', repeats.getId(value))
  ancestors.push(value)
  const contents = options.getContents?.(value) ?? value
  const json =
    options.usesBase64 && isLongBinary(contents)
      ? createTagged(builtInName(contents), encodeBase64(contents))
      : encodeContents(contents, encoding)
  ancestors.pop()
  const id = repeats.getId(value)
  return id === undefined ? json : { ...createTagged('shared', json), id }
}

/** That includes a subclass of a built-in type, such as `Buffer`. */
function losesPrototype(value: object, kind: Kind): boolean {
  if (kind === 'record' || Object.getPrototypeOf(value) === Array.prototype) return false
  return kind === 'instance' || kind === 'opaque' || className(value) !== builtInName(value)
}

function encodeContents(value: object, encoding: Encoding): unknown {
  const { isExact, options } = encoding
  const encodeChild = (part: unknown) => encode(part, encoding)
  switch (classify(value)) {
    case 'array':
      return Array.from(value as unknown[], encodeChild)
    case 'map':
      return createTagged(
        'Map',
        Array.from(value as Map<unknown, unknown>, (entry) => entry.map(encodeChild)),
      )
    case 'set':
      return createTagged('Set', Array.from(value as Set<unknown>, encodeChild))
    case 'binary':
      return createTagged(
        isExact && isBuffer(value) ? 'Buffer' : builtInName(value),
        Array.from(binaryElements(value as Binary), encodeChild),
      )
    case 'date':
      return createTagged('Date', encodeChild(Number(value)))
    case 'record':
    case 'instance':
    case 'opaque': {
      const fields: Fields = {}
      for (const [name, field] of Object.entries(value)) {
        if (field === undefined && !isExact) continue
        const beginsExact = !isExact && options.isExactField?.(value, name)
        setField(fields, name, beginsExact ? encodeExactly(field, encoding) : encodeChild(field))
      }
      if (isExact && Object.getPrototypeOf(value) === null)
        return createTagged('null-prototype', fields)
      return Object.hasOwn(fields, tagKey) ? createTagged('record', fields) : fields
    }
  }
}

interface Decoding {
  readonly ancestors: object[]
  /** By their ids. */
  readonly shared: Map<unknown, unknown>
  readonly buffers: BufferClass
}

function decode(json: unknown, decoding: Decoding): unknown {
  if (!isObject(json)) return json
  if (!Object.hasOwn(json, tagKey)) return decodeFields(json as Fields, decoding)
  const { [tagKey]: tag, value, id } = json as Fields
  const { ancestors, shared } = decoding
  const decodeChild = (inner: unknown) => decode(inner, decoding)
  if (tag === 'undefined') return undefined
  if (tag === 'number' && typeof value === 'string') return Number(value)
  if (tag === 'bigint' && typeof value === 'string') return BigInt(value)
  if (tag === 'Date') return createDate(decodeChild(value) as number)
  if (tag === 'record' && isObject(value)) return decodeFields(value as Fields, decoding)
  if (tag === 'null-prototype' && isObject(value))
    return Object.setPrototypeOf(decodeFields(value as Fields, decoding), null)
  if (tag === 'shared') return shared.set(id, decodeChild(value)).get(id)
  if (tag === 'repeat' && shared.has(value)) return shared.get(value)
  if (tag === 'cycle' && typeof value === 'number' && value >= 1 && value <= ancestors.length)
    return ancestors.at(-value)
  const decoded = Array.isArray(value)
    ? decodeCollection(String(tag), value, decoding)
    : decodeBase64(String(tag), value)
  if (decoded === null)
    throw new SyntaxError(`${JSON.stringify(json).slice(0, 80)} is not a serialized value`)
  return decoded
}

function encodeBase64(value: Binary): string {
  const { buffer, byteOffset, byteLength } = viewBinary(value)
  return new Uint8Array(buffer, byteOffset, byteLength).toBase64()
}

function decodeBase64(tag: string, base64: unknown): object | null {
  if (typeof base64 !== 'string' || base64.length < longBinaryMin) return null
  const { buffer } = Uint8Array.fromBase64(base64)
  if (tag === 'ArrayBuffer') return buffer
  if (tag === 'DataView') return new DataView(buffer)
  const TypedArray = getField<new (buffer: ArrayBuffer) => object>(typedArrays, tag)
  return TypedArray ? new TypedArray(buffer) : null
}

/** Decodes a record or an array in place. */
function decodeFields(fields: Fields, decoding: Decoding): Fields {
  decoding.ancestors.push(fields)
  for (const name of Object.keys(fields)) fields[name] = decode(fields[name], decoding)
  decoding.ancestors.pop()
  return fields
}

function decodeCollection(
  tag: string,
  items: readonly unknown[],
  decoding: Decoding,
): object | null {
  const { ancestors } = decoding
  const decodeChild = (inner: unknown) => decode(inner, decoding)
  if (tag === 'Set' || (tag === 'Map' && items.every(Array.isArray))) {
    const collection = tag === 'Set' ? new Set() : new Map()
    ancestors.push(collection)
    for (const item of items)
      if (collection instanceof Set) collection.add(decodeChild(item))
      else collection.set(decodeChild((item as unknown[])[0]), decodeChild((item as unknown[])[1]))
    ancestors.pop()
    return collection
  }
  if (tag === 'Buffer') return decoding.buffers.from(items as number[])
  if (tag === 'ArrayBuffer' || tag === 'DataView') {
    const { buffer } = Uint8Array.from(items as number[])
    return tag === 'DataView' ? new DataView(buffer) : buffer
  }
  if (!Object.hasOwn(typedArrays, tag)) return null
  return (typedArrays[tag as keyof typeof typedArrays] as Float64ArrayConstructor).from(
    items.map(decodeChild) as number[],
  )
}
