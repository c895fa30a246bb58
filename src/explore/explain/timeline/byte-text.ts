// Prints the byte arrays of real code by their contents, so that two ids or bodies of one size do not
// look equal.

import { mapValues } from '../../../simulator/data/collections.ts'
import { classify, type Fields, isObject } from '../../../simulator/data/kind.ts'
import { hashText } from '../../../simulator/kernel/text-hash.ts'

/** A longer array has a checksum in place of its bytes, and a still longer one only its size. */
const printedBytesMax = 32
const checkedBytesMax = 4_096
/** Bounds the work on cyclic values. */
const depthMax = 8

export function describeBytes(bytes: Uint8Array): string {
  if (bytes.length > checkedBytesMax) return `<${bytes.length} bytes>`
  const text = String.fromCharCode(...bytes)
  if (bytes.length > printedBytesMax)
    return `<${bytes.length} bytes, checksum ${hashText(text) >>> 0}>`
  if (/^[ -~]*$/.test(text)) return `<bytes ${text}>`
  return `<hex ${Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')}>`
}

/** Copies a message for printing, with a description in place of each byte array. */
export function revealBytes(value: unknown, depth = 0): unknown {
  if (!isObject(value) || depth === depthMax) return value
  if (value instanceof Uint8Array) return describeBytes(value)
  const reveal = (part: unknown) => revealBytes(part, depth + 1)
  if (Array.isArray(value)) return value.map(reveal)
  return classify(value) === 'record' ? mapValues(value as Fields, reveal) : value
}
