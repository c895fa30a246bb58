/**
 * Starts a new range of request ids for this incarnation, so that a late response to a request from
 * before a restart is never matched to a new request. Call it at boot. `boots` counts the node's
 * starts and must be persistent; `lastId` is the last request id used.
 */
export function startRequestIdRange(state: { boots: number; lastId: number }): void {
  const idsPerIncarnation = 100_000_000
  state.lastId = state.boots++ * idsPerIncarnation
}

/**
 * Returns the number from which a starting client counts its requests, if it cannot rely on a disk.
 * That is 0 at the start of a run, and later the monotonic clock (`steadyNow`) in µs, which exceeds
 * every number that an earlier incarnation can have used.
 */
export function getFirstRequestNumber(clocks: {
  readonly now: number
  readonly steadyNow: number
}): number {
  return clocks.now === 0 ? 0 : clocks.steadyNow
}
