import type { Micros } from '../simulator/kernel/time.ts'
import * as is from '../simulator/options/checks.ts'

/**
 * Returns how long a lease holder may rely on its lease, in µs on its own clock, if the grantors
 * honour it for `duration` µs on theirs. Every clock drifts by at most `driftBound` parts per
 * million.
 */
export function computeSafeLeaseDuration(duration: Micros, driftBound: number): Micros {
  return Math.floor((duration * (1_000_000 - driftBound)) / (1_000_000 + driftBound))
}

const checkDriftBound = is.satisfying<number>(
  'whole millionths below a million (10,000 is 1%)',
  (value) => Number.isSafeInteger(value) && value >= 0 && value < 1_000_000,
)

/** @throws UsageError unless the option, such as `raft({ driftBound })`, is a valid clock drift. */
export function validateDriftBound(driftBound: unknown, option: string): void {
  checkDriftBound(driftBound, option)
}
