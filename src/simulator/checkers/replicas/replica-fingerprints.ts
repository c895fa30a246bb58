import { fingerprint } from '../../data/fingerprint.ts'
import { hashText } from '../../kernel/text-hash.ts'

/**
 * Returns an order-independent fingerprint of a list of update ids, or of a version vector.
 * `describeSource` names the value in errors.
 */
export function fingerprintUpdates(updates: unknown, describeSource: () => string): string {
  if (!Array.isArray(updates)) return fingerprint(updates, describeSource)
  const names = updates.map((update) => fingerprint(update, describeSource)).sort()
  return names.filter((name, index) => name !== names[index - 1]).join()
}

/** Longer fingerprints are truncated and hashed. */
const lengthMax = 160

/** Returns a fingerprint of a state that is short enough to print. */
export function fingerprintState(state: unknown, describeSource: () => string): string {
  const text = fingerprint(state, describeSource)
  if (text.length <= lengthMax) return text
  return `${text.slice(0, lengthMax)}… (${text.length} characters, ${(hashText(text) >>> 0).toString(16)})`
}
