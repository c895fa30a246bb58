/**
 * Bit flags for the conditions under which a node's events need special handling. Usually none is
 * set, so one comparison with 0 checks them all.
 */
export const statusBits = {
  down: 1,
  paused: 2,
  slow: 4,
  /** Set together with `busyUntil`, and cleared lazily once that time has passed. */
  mayBeBusy: 8,
  /** Events are queued for the node. */
  backlogged: 16,
  /** Its persistent fields are snapshotted after each handler, to simulate disk writes. */
  tracksDurability: 32,
  /** Its handlers see long collections through proxies, so that properties know what changed. */
  tracksChanges: 64,
} as const
