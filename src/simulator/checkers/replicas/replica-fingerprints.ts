import { fingerprint } from '../../data/fingerprint.ts'
import { classify, isObject } from '../../data/kind.ts'
import { hashText } from '../../kernel/text-hash.ts'

/**
 * Returns an order-independent fingerprint of a list of update ids, or of a version vector.
 * `describeSource` names the value in errors.
 * @param isVector whether an array is a version vector
 */
export function fingerprintUpdates(
  updates: unknown,
  isVector: boolean,
  describeSource: () => string,
): string {
  if (updates instanceof Set) return fingerprintUpdates([...updates], false, describeSource)
  if (!Array.isArray(updates)) return fingerprint(omitZeros(updates), describeSource)
  if (isVector) return fingerprint(omitZeros({ ...updates }), describeSource)
  const names = updates.map((update) => fingerprint(update, describeSource)).sort()
  return names.filter((name, index) => name !== names[index - 1]).join()
}

/** In a version vector, an entry of 0 equals an absent one, and the order of entries is irrelevant. */
function omitZeros(vector: unknown): unknown {
  const isMap = vector instanceof Map
  if (!isMap && !(isObject(vector) && classify(vector) === 'record')) return vector
  const entries = isMap
    ? [...vector].map(([origin, count]) => [fingerprint(origin), count])
    : Object.entries(vector)
  return Object.fromEntries(
    entries.flatMap(([origin, count]) =>
      count === 0 || count === 0n ? [] : [[origin, omitZeros(count)]],
    ),
  )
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
