import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { VerifyBounds } from '../../simulator/simulation/scenario/verify-bounds.ts'

/**
 * Why a search did not explore all states. `walks` is the limit on random walks, `loopback` that on
 * the queued copies of a node's message to itself, and `stopped` the caller's request.
 */
export type ExhaustedBound =
  'depth' | 'walks' | 'states' | 'memory' | 'time' | 'loopback' | 'stopped'

const defaultMemoryMegabytes = 1_000

/**
 * Whether the search can stop: it has found an unexpected violation, or it has found everything in
 * `violates` and `reaches` and has nothing to prove about the remaining states.
 */
export function isVerdictCertain(
  { holds, violates, reaches, verify }: Scenario,
  violations: readonly { readonly property: string }[],
  reachedCount: number,
): boolean {
  if (violations.length === 0) return false
  if (hasUnexpectedViolation({ violates }, violations)) return true
  return (
    holds.length === 0 &&
    verify?.mayEnd === undefined &&
    violations.length === violates.length &&
    reachedCount === reaches.length
  )
}

/** Whether a search has exceeded its memory bound. */
export function isOutOfMemory(
  { memory = defaultMemoryMegabytes }: VerifyBounds,
  bytes: number,
): boolean {
  return bytes > memory * 1_000_000
}

export function hasUnexpectedViolation(
  { violates }: Pick<Scenario, 'violates'>,
  violations: readonly { readonly property: string }[],
): boolean {
  return violations.some(({ property }) => !violates.some(({ name }) => name === property))
}
