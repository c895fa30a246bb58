import type { Micros } from '../../../simulator/kernel/time.ts'

/** Stepping down costs an election, so a leader sits out outages of this many timeouts. */
const silentTimeoutsMax = 4

/**
 * Check-quorum: the heartbeats of a leader that can send but not receive would prevent every
 * election, so it steps down unless a quorum has acknowledged the round that this returns, which is
 * several timeouts old. Each pending read has started one round, and the other recent ones are
 * `interval` apart, so no clock is needed. Until a round is that old, the result is 0 or less.
 */
export function findDueRound(
  leader: { readonly round: number; readonly reads: readonly unknown[] },
  interval: Micros,
  timeout: Micros,
): number {
  return leader.round - leader.reads.length - Math.ceil((silentTimeoutsMax * timeout) / interval)
}
