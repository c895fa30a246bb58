import { measureGraph, smallTree } from './graph.ts'
import {
  type Binary,
  binaryElements,
  classify,
  isLongBinary,
  isObject,
  listChildren,
} from './kind.ts'
import { serialize } from './serialize.ts'
import { isBuffer } from './validate.ts'

/** Fewer than any dense graph has on its paths. */
const simpleObjectsMax = 20_000

/**
 * The length of a value's JSON, in UTF-16 units. A set counts as the list of its members, a map as
 * the list of its entries, a buffer as the list of its bytes, and a bigint as its digits in quotes.
 */
export function measureJson(value: unknown): number {
  const isSimple = subtractObjects(value, simpleObjectsMax, 0) >= 0
  if (!isSimple && measureGraph(value, { listParts }).isDense) return serialize(value).length
  try {
    const text = isSimple ? (JSON.stringify(value) ?? '') : null
    // JSON writes every collection as {}. A replacer would slow down the values that have none.
    if (text !== null && !text.includes('{}')) return text.length
  } catch {
    // It holds a bigint or a cycle.
  }
  try {
    return measureWithReplacer(value)
  } catch {
    return serialize(value).length
  }
}

const listParts = (object: object) => ('toJSON' in object ? [] : listChildren(object))

/** Returns what is left of the budget. It is negative also for a deep value or long binary data. */
function subtractObjects(value: unknown, budget: number, depth: number): number {
  if (!isObject(value)) return budget
  if (budget <= 0 || depth > smallTree.depthMax || isLongBinary(value)) return -1
  let left = budget - 1
  for (const part of listParts(value)) left = subtractObjects(part, left, depth + 1)
  return left
}

function measureWithReplacer(value: unknown): number {
  let omittedLength = 0
  function replace(this: Record<string, unknown>, key: string, part: unknown): unknown {
    // `part` is already the result of `toJSON`.
    const original = this[key]
    if (!isObject(original) || !isLongBinary(original)) return expandForJson(part)
    if (isBuffer(original)) {
      omittedLength += measureBytes(original)
      return { type: 'Buffer', data: [] }
    }
    if (part !== original) return expandForJson(part)
    const elements = binaryElements(original)
    if ('length' in original) omittedLength += measureIndexKeys(elements.length)
    if (!(elements instanceof Uint8Array)) return Array.from(elements)
    omittedLength += measureBytes(elements)
    return []
  }
  const { length } = JSON.stringify(value, replace) ?? ''
  return length + omittedLength
}

/** The length of `1,20,255`. */
function measureBytes(value: Binary): number {
  const bytes = binaryElements(value) as Uint8Array
  let length = 2 * bytes.length - 1
  for (const byte of bytes) length += Number(byte > 9) + Number(byte > 99)
  return length
}

/** The length of `"0":`, `"1":`, …, by which JSON writes a typed array as a record. */
function measureIndexKeys(count: number): number {
  let length = count * '"0":'.length
  for (let power = 10; power < count; power *= 10) length += count - power
  return length
}

function expandForJson(part: unknown): unknown {
  if (typeof part === 'bigint') return `${part}`
  if (!isObject(part)) return part
  const kind = classify(part)
  if (kind === 'map' || kind === 'set') return [...(part as Iterable<unknown>)]
  return kind === 'binary' && !('length' in part)
    ? Array.from(binaryElements(part as Binary))
    : part
}
