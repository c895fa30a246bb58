import type { Violation } from './violation.ts'

/**
 * Returns a key that is equal for two violations of the same bug: the property and, for a thrown
 * error, its type and source location (`origin`).
 */
export function identifyFailure({
  property,
  origin,
}: Pick<Violation, 'property' | 'origin'>): string {
  return origin === undefined ? property : `${property}: ${origin}`
}
