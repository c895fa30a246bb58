// How a client retries a request: how long it waits, and which server it tries next.

import { type Micros, ms, seconds } from '../../simulator/kernel/time.ts'

/**
 * Returns a request's timeout in µs, given how often it has timed out. It grows by `base` after each
 * `period` timeouts, or a server that takes longer to respond could never serve the request.
 */
export function getGrowingTimeout(timeouts: number, base = ms(300), period = 100): Micros {
  return base * (1 + Math.floor(timeouts / period))
}

/** For how long leader hints may move the rotation. */
const hintedDuration = seconds(8)

/** A client's search for a server that serves it. */
export interface ServerRotation {
  /** Since when every attempt has failed, on the monotonic clock. */
  failingSince?: Micros
  /** The index of the latest pick. */
  pickIndex?: number
}

/**
 * Picks the next server, given the one that failed. At first that is its successor. If the successor
 * keeps hinting at the failed server, the others would never be tried, so later the rotation
 * continues from its own last pick.
 */
export function pickNextServer<Server>(
  rotation: ServerRotation,
  servers: readonly Server[],
  failed: Server,
  { steadyNow }: { readonly steadyNow: Micros },
): Server {
  rotation.failingSince ??= steadyNow
  const previous =
    steadyNow - rotation.failingSince < hintedDuration
      ? failed
      : servers[rotation.pickIndex! % servers.length]!
  const next = pickSuccessor(servers, previous)
  rotation.pickIndex = servers.indexOf(next)
  return next
}

/** Ends the search, which every success must do. Leaves nothing of it in the client's state. */
export function resetRotation(rotation: ServerRotation): void {
  delete rotation.failingSince
  delete rotation.pickIndex
}

/**
 * Picks the server after the one that failed, even if `servers` lists some more than once. That is
 * all that a client needs if it follows no hints.
 */
export function pickSuccessor<Server>(servers: readonly Server[], failed: Server): Server {
  const distinct = [...new Set(servers)]
  return distinct[(distinct.indexOf(failed) + 1) % distinct.length]!
}
