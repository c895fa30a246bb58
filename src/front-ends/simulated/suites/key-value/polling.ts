import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { Client } from './client.ts'
import type { Request } from './request.ts'

/** In so many rounds, all servers are asked at once. */
const parallelRounds = 8
/** Pauses grow with the time waited, and stay below about this fraction of it. */
const pauseFraction = 1 / 12
const eagerRequestsMax = 8

export interface Poll {
  readonly servers: readonly string[]
  /** Both in µs. */
  readonly timeout: Micros
  readonly limit: Micros
  readonly send: (server: string) => Request
  /** @defaultValue whether it has returned */
  readonly isSuccess?: (request: Request) => boolean
  /**
   * Also asks a server as soon as it sends to another. It may just have taken over, and be out of
   * date for only one round trip.
   */
  readonly isEager?: boolean
}

/**
 * Repeats a request until one succeeds, and returns that one at once. Pauses vary, because some
 * servers refuse requests during each heartbeat. Later rounds ask one server each, because
 * simultaneous proposers may keep defeating each other.
 */
export async function poll(client: Client, options: Poll): Promise<Request | undefined> {
  const { servers, timeout, limit, send, isEager } = options
  const { isSuccess = ({ returned }) => returned !== undefined } = options
  const sent: Request[] = []
  const startedAt = client.now
  const hasSucceeded = () => sent.some(isSuccess)
  let eagerRequestsLeft = isEager ? eagerRequestsMax : 0
  client.traffic.onPeerMessage = (from) => {
    if (servers.includes(from) && eagerRequestsLeft-- > 0)
      client.node.wake(() => sent.push(send(from)))
  }
  for (let round = 0; servers.length > 0 && !hasSucceeded(); round++) {
    const waited = client.now - startedAt
    if (waited >= limit) break
    const asked = round < parallelRounds ? servers : [servers[round % servers.length]!]
    sent.push(...asked.map(send))
    const pause = Math.max(timeout / 2, (waited * pauseFraction) / servers.length)
    await client.waitUntil(hasSucceeded, pause * (0.6 + 0.8 * Math.random()))
  }
  client.traffic.onPeerMessage = null
  return sent.find(isSuccess)
}
