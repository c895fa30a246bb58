/**
 * Serializes values as JSON text, for saved failures, recordings and exports. A JSON value is
 * written exactly as `JSON.stringify` writes it. Any other data becomes a tagged record, such as
 * `{"$lightcone":"Set","value":[1,2]}` or `{"$lightcone":"number","value":"Infinity"}`.
 *
 * Other values follow JSON's rules: a class instance is written by its `toJSON` or its fields, and
 * a function is omitted. An object that occurs twice is written twice, unless it contains itself.
 */
import { createDate } from './dates.ts'
import {
  type Binary,
  binaryElements,
  builtInName,
  classify,
  type Fields,
  isObject,
  setField,
} from './kind.ts'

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

interface SerializeOptions {
  /** Whether dates and `Buffer`s are written by their `toJSON` too, instead of being tagged. */
  readonly prefersToJson?: { readonly date: boolean; readonly binary: boolean }
  /** Returns the object to write in place of one that has no `toJSON`. */
  readonly getContents?: (value: object) => object
}

/**
 * JSON text from which {@link deserialize} makes an `equal` value, with its keys in order.
 */
export function serialize(value: unknown, options: SerializeOptions = {}): string {
  return JSON.stringify(encode(value, [], options))
}

/** @throws SyntaxError if the text is not JSON, or has a malformed tagged record. */
export function deserialize(text: string): unknown {
  const json: unknown = JSON.parse(text)
  return text.includes(tagKey) ? fromJsonValue(json) : json
}

/** The JSON value that {@link serialize} writes, for callers that lay out the text themselves. */
export function toJsonValue(value: unknown): unknown {
  return encode(value, [], {})
}

/** The inverse of {@link toJsonValue}. It reuses, and changes, the objects that it is given. */
export function fromJsonValue(json: unknown): unknown {
  return decode(json, [])
}

/**
 * Returns the result of `JSON.stringify`, falling back to {@link serialize} if that throws (on a
 * bigint or a cycle). Use it only for hashes that are defined by JSON text: it loses the contents
 * of maps and sets.
 */
export function lossyJson(value: unknown): string {
  try {
    return JSON.stringify(value) ?? ''
  } catch {
    return serialize(value)
  }
}

/**
 * The length of a value's JSON, in UTF-16 units. A set counts as the list of its members, a map as
 * the list of its entries, a buffer as the list of its bytes, and a bigint as its digits in quotes.
 */
export function measureJson(value: unknown): number {
  try {
    const text = JSON.stringify(value) ?? ''
    // JSON writes every collection as {}. A replacer would slow down the values that have none.
    if (!text.includes('{}')) return text.length
  } catch {
    // It holds a bigint or a cycle.
  }
  try {
    return JSON.stringify(value, expandForJson).length
  } catch {
    return serialize(value).length
  }
}

function expandForJson(_key: string, part: unknown): unknown {
  if (typeof part === 'bigint') return `${part}`
  if (!isObject(part)) return part
  const kind = classify(part)
  if (kind === 'map' || kind === 'set') return [...(part as Iterable<unknown>)]
  return kind === 'binary' && !('length' in part)
    ? Array.from(binaryElements(part as Binary))
    : part
}

function createTagged(tag: string, value?: unknown): Fields {
  return { [tagKey]: tag, value }
}

function encode(value: unknown, ancestors: object[], options: SerializeOptions): unknown {
  if (typeof value === 'number')
    return Number.isFinite(value) ? value : createTagged('number', `${value}`)
  if (typeof value === 'bigint') return createTagged('bigint', `${value}`)
  if (value === undefined) return createTagged('undefined')
  if (!isObject(value)) return value
  const level = ancestors.indexOf(value)
  if (level >= 0) return createTagged('cycle', ancestors.length - level)
  const kind = classify(value)
  const { toJSON } = value as { readonly toJSON?: unknown }
  if (
    typeof toJSON === 'function' &&
    ((kind !== 'binary' && kind !== 'date') || options.prefersToJson?.[kind])
  ) {
    const replacement: unknown = toJSON.call(value)
    if (replacement !== value) return encode(replacement, ancestors, options)
  }
  ancestors.push(value)
  const contents = options.getContents?.(value) ?? value
  const json = encodeContents(contents, (part) => encode(part, ancestors, options))
  ancestors.pop()
  return json
}

function encodeContents(value: object, encodeChild: (value: unknown) => unknown): unknown {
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
        builtInName(value),
        Array.from(binaryElements(value as Binary), encodeChild),
      )
    case 'date':
      return createTagged('Date', encodeChild(Number(value)))
    case 'record':
    case 'instance':
    case 'opaque': {
      const fields: Fields = {}
      for (const [name, field] of Object.entries(value))
        if (field !== undefined) setField(fields, name, encodeChild(field))
      return Object.hasOwn(fields, tagKey) ? createTagged('record', fields) : fields
    }
  }
}

function decode(json: unknown, ancestors: object[]): unknown {
  if (!isObject(json)) return json
  if (!Object.hasOwn(json, tagKey)) return decodeFields(json as Fields, ancestors)
  const { [tagKey]: tag, value } = json as Fields
  const decodeChild = (inner: unknown) => decode(inner, ancestors)
  if (tag === 'undefined') return undefined
  if (tag === 'number' && typeof value === 'string') return Number(value)
  if (tag === 'bigint' && typeof value === 'string') return BigInt(value)
  if (tag === 'Date') return createDate(decodeChild(value) as number)
  if (tag === 'record' && isObject(value)) return decodeFields(value as Fields, ancestors)
  if (tag === 'cycle' && typeof value === 'number' && value >= 1 && value <= ancestors.length)
    return ancestors.at(-value)
  const decoded = Array.isArray(value) ? decodeCollection(String(tag), value, ancestors) : null
  if (decoded === null)
    throw new SyntaxError(`${JSON.stringify(json).slice(0, 80)} is not a serialized value`)
  return decoded
}

/** Decodes a record or an array in place. */
function decodeFields(fields: Fields, ancestors: object[]): Fields {
  ancestors.push(fields)
  for (const name of Object.keys(fields)) fields[name] = decode(fields[name], ancestors)
  ancestors.pop()
  return fields
}

function decodeCollection(
  tag: string,
  items: readonly unknown[],
  ancestors: object[],
): object | null {
  const decodeChild = (inner: unknown) => decode(inner, ancestors)
  if (tag === 'Set' || (tag === 'Map' && items.every(Array.isArray))) {
    const collection = tag === 'Set' ? new Set() : new Map()
    ancestors.push(collection)
    for (const item of items)
      if (collection instanceof Set) collection.add(decodeChild(item))
      else collection.set(decodeChild((item as unknown[])[0]), decodeChild((item as unknown[])[1]))
    ancestors.pop()
    return collection
  }
  if (tag === 'ArrayBuffer' || tag === 'DataView') {
    const { buffer } = Uint8Array.from(items as number[])
    return tag === 'DataView' ? new DataView(buffer) : buffer
  }
  if (!Object.hasOwn(typedArrays, tag)) return null
  return (typedArrays[tag as keyof typeof typedArrays] as Float64ArrayConstructor).from(
    items.map(decodeChild) as number[],
  )
}
