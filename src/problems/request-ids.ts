/**
 * Starts a new range of request ids for this incarnation, so that a late response to a request from
 * before a restart is never matched to a new request. Call it at boot. `boots` counts the node's
 * starts and must be persistent; `lastId` is the last request id used.
 */
export function startRequestIdRange(state: { boots: number; lastId: number }): void {
  const idsPerIncarnation = 100_000_000
  state.lastId = state.boots++ * idsPerIncarnation
}
