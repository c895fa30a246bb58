import type { VerifyBounds } from '../simulator/simulation/scenario/verify-bounds.ts'

/**
 * Why a search ended before it had explored all states. `walks` is the limit on random walks;
 * `stopped` is the caller's request.
 */
export type ExhaustedBound = 'depth' | 'walks' | 'states' | 'memory' | 'time' | 'stopped'

const defaultMemoryMegabytes = 1_000

/** Whether the search can stop: it has found an unexpected violation, or all expected ones. */
export function isVerdictCertain(
  violations: readonly { readonly property: string }[],
  expected: ReadonlySet<string>,
): boolean {
  if (violations.length === 0) return false
  if (violations.some(({ property }) => !expected.has(property))) return true
  return violations.length === expected.size
}

/** Whether a search has exceeded its memory bound. */
export function isOutOfMemory(
  { memory = defaultMemoryMegabytes }: VerifyBounds,
  bytes: number,
): boolean {
  return bytes > memory * 1_000_000
}
