import { fingerprint } from '../../data/fingerprint.ts'
import { isRecord } from '../../data/kind.ts'
import { hashText } from '../../kernel/text-hash.ts'

/**
 * Whether the positions in a list carry meaning, as in a version vector. Otherwise it is a list of
 * ids. `path` says where in the updates it is, and is empty for the updates themselves.
 */
export type PositionTest = (list: readonly unknown[], path: string) => boolean

/**
 * Returns an order-independent fingerprint of a list of update ids, a version vector, or a record of
 * those at any depth. `describeSource` names the value in errors.
 */
export function fingerprintUpdates(
  updates: unknown,
  isPositional: PositionTest,
  describeSource: () => string,
): string {
  const listIds = (ids: Iterable<unknown>) =>
    [...new Set([...ids].map((id) => fingerprint(id, describeSource)))].sort()
  // An entry of 0 or without ids equals an absent one, and the order of entries is irrelevant.
  const normalize = (part: unknown, path: string): unknown => {
    if (part instanceof Set || (Array.isArray(part) && !isPositional(part, path)))
      return listIds(part)
    const entries = listEntries(part)
    if (entries === null) return part
    const normalized = entries.map(([name, value]) => [name, normalize(value, `${path}/${name}`)])
    return Object.fromEntries(normalized.filter(([, value]) => !isEmpty(value)))
  }
  const normalized = normalize(updates, '')
  return Array.isArray(normalized) ? normalized.join() : fingerprint(normalized, describeSource)
}

function listEntries(value: unknown): [string, unknown][] | null {
  if (value instanceof Map) return [...value].map(([origin, count]) => [fingerprint(origin), count])
  return Array.isArray(value) || isRecord(value) ? Object.entries(value) : null
}

function isEmpty(value: unknown): boolean {
  return value === 0 || value === 0n || listEntries(value)?.length === 0
}

/** Whether a list consists of collections, as `[adds, removes]` does. */
export function isListOfLists(list: readonly unknown[]): boolean {
  return list.every((part) => Array.isArray(part) || part instanceof Set)
}

/**
 * Records the length of a list in `lengths`, and returns whether all the lists at this path have had
 * the same one, of 2 or more. A list of ids grows, unlike a version vector or a tuple.
 */
export function hasFixedLength(
  lengths: Record<string, unknown>,
  { length }: readonly unknown[],
  path: string,
): boolean {
  // No fingerprint equals this key.
  const key = `length of ${path}`
  const isFixed = length > 1 && (lengths[key] ?? length) === length
  lengths[key] = isFixed ? length : 0
  return isFixed
}

/**
 * Whether a value looks like the version vector of a replica that has received nothing: an array of
 * counts in which only its own may be above 0. A list of ids starts empty or with one id.
 */
export function isNewArrayVector(updates: unknown): updates is readonly number[] {
  return (
    Array.isArray(updates) &&
    updates.length > 1 &&
    updates.every(Number.isInteger) &&
    updates.filter((count) => count !== 0).length <= 1
  )
}

/** Longer fingerprints are truncated and hashed. */
const lengthMax = 160

/** Returns a fingerprint of a state that is short enough to print. */
export function fingerprintState(state: unknown, describeSource: () => string): string {
  const text = fingerprint(state, describeSource)
  if (text.length <= lengthMax) return text
  return `${text.slice(0, lengthMax)}… (${text.length} characters, ${(hashText(text) >>> 0).toString(16)})`
}
