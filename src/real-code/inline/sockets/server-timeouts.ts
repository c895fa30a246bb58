// An HTTP server's `headersTimeout` and `requestTimeout`, in virtual time. Node.js compares each
// connection with the real clock, in native code.

import type { IncomingMessage, Server } from 'node:http'
import type { Socket } from 'node:net'
import { formatTime, type Micros, ms } from '../../../simulator/kernel/time.ts'
import { findCheckAfter, selectRequestLimit } from '../../shared/http/request-timeouts.ts'
import { createStacklessError } from '../../shared/system-error.ts'
import { getDeadlines } from '../node/deadlines.ts'
import type { Incarnation } from '../node/incarnation.ts'

/** Node's parser of one connection. It resets both callbacks before it reuses the parser. */
interface Parser {
  readonly constructor: { readonly kOnMessageBegin: number }
  [callbackIndex: number]: () => void
  onIncoming(request: IncomingMessage, isKeptAlive: boolean): unknown
}

/**
 * Applies the timeouts to a socket that a server has just accepted, if that server speaks HTTP/1.
 * @param listenedAt when the server's periodic checks began, on the node's monotonic clock
 */
export function watchConnection(
  node: Incarnation,
  server: Server & { readonly connectionsCheckingInterval?: number },
  socket: Socket & { readonly parser?: Parser | null },
  listenedAt: Micros,
): void {
  const { parser } = socket
  const { connectionsCheckingInterval } = server
  if (!parser || connectionsCheckingInterval === undefined) return
  // It emits `clientError`, or else responds with 408 and closes the connection.
  const onError = socket.listeners('error').find(({ name }) => name === 'socketOnError')
  const interval = ms(Math.max(1, connectionsCheckingInterval))
  let startedAt: Micros
  /** The latest request; `null` until its headers are complete. */
  let request: IncomingMessage | null

  const findLimit = (): Micros => ms(selectRequestLimit(server, request !== null))

  function findDueTime(): Micros {
    const limit = findLimit()
    if (socket.parser !== parser || !server.listening || request?.complete || limit === 0)
      return Infinity
    return findCheckAfter(startedAt + limit, listenedAt, interval)
  }

  function expire(): void {
    node.describer?.setEventCause(
      `${node.name} gives up after waiting over ${formatTime(findLimit())} for the ${request === null ? 'headers' : 'body'} of a request`,
      null,
    )
    node.describer?.markAsAnomaly()
    onError?.call(socket, createStacklessError('ERR_HTTP_REQUEST_TIMEOUT', 'Request timeout'))
  }

  function begin(): void {
    startedAt = node.instance.ctx.steadyNow
    request = null
    getDeadlines(node).poll(expire, findDueTime)
  }

  const { onIncoming } = parser
  parser.onIncoming = (incoming, isKeptAlive) => {
    request = incoming
    return onIncoming(incoming, isKeptAlive)
  }
  parser[parser.constructor.kOnMessageBegin] = begin
  begin()
}
