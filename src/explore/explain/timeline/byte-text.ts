// Prints the byte arrays of real code by their contents, so that two ids or bodies of one size do not
// look equal.

import { hashBytes } from '../../../simulator/data/binary-hash.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import {
  type Binary,
  classify,
  type Fields,
  isLongBinary,
  isObject,
} from '../../../simulator/data/kind.ts'
import { fitPrintBudget } from '../../../simulator/trace/print-budget.ts'

/** A longer array has a checksum in place of its bytes. */
const printedBytesMax = 32
/** Bounds the work on cyclic values. */
const depthMax = 8

export function summarizeBinary(value: Binary): string {
  return `<${value.byteLength} bytes, checksum ${hashBytes(value) >>> 0}>`
}

export function describeBytes(bytes: Uint8Array): string {
  if (bytes.length > printedBytesMax) return summarizeBinary(bytes)
  const text = String.fromCharCode(...bytes)
  if (/^[ -~]*$/.test(text)) return `<bytes ${text}>`
  return `<hex ${Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')}>`
}

/**
 * The message of a fake's call has placeholders such as `<Key>`, which enter the trace hash. A run
 * that is being explained adds a version with their contents.
 */
export const detailedMessages = new WeakMap<object, unknown>()

/** Copies a message for printing, with a description in place of each byte array. */
export function revealBytes(value: unknown): unknown {
  return revealInPart(fitPrintBudget(detailedMessages.get(Object(value)) ?? value), 0)
}

function revealInPart(value: unknown, depth: number): unknown {
  if (!isObject(value) || depth === depthMax) return value
  if (value instanceof Uint8Array) return describeBytes(value)
  if (isLongBinary(value)) return summarizeBinary(value)
  const reveal = (part: unknown) => revealInPart(part, depth + 1)
  if (Array.isArray(value)) return value.map(reveal)
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [key, reveal(item)]))
  if (value instanceof Set) return new Set([...value].map(reveal))
  return classify(value) === 'record' ? mapValues(value as Fields, reveal) : value
}
