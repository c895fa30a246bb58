/**
 * Gives each incarnation its own range of request ids, so that a late response is never matched to
 * a new request. `boots` must be persistent.
 */
export function startRequestIdRange(state: { boots: number; lastId: number }): void {
  const idsPerIncarnation = 100_000_000
  state.lastId = state.boots++ * idsPerIncarnation
}
