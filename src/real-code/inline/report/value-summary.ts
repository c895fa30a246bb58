import { types } from 'node:util'

/** Longer arrays are summarized by their length. */
const itemsMax = 12

/**
 * Summarizes a node's value (what its start function returned) as plain data: its public fields
 * that are primitives or short lists of them, and the sizes of its collections. The guided search that
 * chooses faults watches this summary for changes, and the viewer shows them. Getters and proxies
 * are skipped, because reading them runs user code.
 */
export function summarizeValue(value: unknown): Record<string, unknown> {
  const summary: Record<string, unknown> = {}
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return summary
  const fields = Array.isArray(value) || ArrayBuffer.isView(value) ? { items: value } : value
  for (const key of Object.keys(fields)) {
    if (key.startsWith('_')) continue
    const field: unknown = Object.getOwnPropertyDescriptor(fields, key)?.value
    if (isPrimitive(field)) summary[key] = field
    else if (types.isProxy(field)) continue
    else if (field instanceof Map || field instanceof Set) summary[key] = { size: field.size }
    else if (Array.isArray(field))
      summary[key] =
        field.length <= itemsMax && field.every(isPrimitive) ? [...field] : { length: field.length }
  }
  return summary
}

function isPrimitive(value: unknown): boolean {
  return value === null || ['string', 'number', 'boolean'].includes(typeof value)
}
