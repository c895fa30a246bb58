// Prepares the messages of real code for printing.

import { mapValues } from '../../../simulator/data/collections.ts'
import { classify, type Fields, isLongBinary, isObject } from '../../../simulator/data/kind.ts'
import { describeBytes } from '../../../simulator/trace/binary-text.ts'
import { fitPrintBudget } from '../../../simulator/trace/print-budget.ts'

/** Bounds the work on cyclic values. */
const depthMax = 8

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
  if (value instanceof Uint8Array || isLongBinary(value)) return describeBytes(value)
  const reveal = (part: unknown) => revealInPart(part, depth + 1)
  if (Array.isArray(value)) return value.map(reveal)
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [key, reveal(item)]))
  if (value instanceof Set) return new Set([...value].map(reveal))
  return classify(value) === 'record' ? mapValues(value as Fields, reveal) : value
}
