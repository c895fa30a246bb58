/**
 * Conditions that take a node off the fast path. Usually none is set, so one comparison with 0
 * checks them all.
 */
export const statusBits = {
  down: 1,
  paused: 2,
  slow: 4,
  /** Set together with `busyUntil`, and cleared lazily once that time has passed. */
  mayBeBusy: 8,
  backlogged: 16,
  tracksDurability: 32,
} as const
