// Sends one request of `fetch` over the simulated `http`, with the timeouts, keep-alive and errors
// of undici, the client behind Node.js's `fetch`. Retry logic depends on these error codes.

import { trackCallSignal } from '../../shared/describe/unused-timeouts.ts'
import {
  CONNECT_TIMEOUT_MS,
  createUndiciError,
  RESPONSE_TIMEOUT_MS,
} from '../../shared/http/undici-errors.ts'
import { removeBrackets } from '../../shared/sockets/addresses.ts'
import { stream } from '../builtins/streams.ts'
import { perProcess } from '../emulated-process.ts'
import { jobs, nextTick } from '../loop/jobs.ts'
import type { Socket } from '../sockets/socket.ts'
import { Agent } from './agent.ts'
import { ClientRequest } from './client-request.ts'
import { type Content, isBuffered } from './fetch-body.ts'
import { createBodyError, createFetchError, type ResponseListener } from './fetch-dispatcher.ts'
import type { RequestState } from './fetch-request.ts'
import { HttpsAgent } from './https.ts'
import type { IncomingMessage } from './incoming-message.ts'

/** An idle connection is closed `margin` before the time that the server has announced. */
const KEEP_ALIVE_MS = { default: 4_000, margin: 2_000, max: 600_000 }

/** Converts an error of `http`, which reports an orderly close as a reset without a system call. */
function toUndiciError(error: NodeJS.ErrnoException, response: IncomingMessage | null): Error {
  const { code, syscall } = error
  if (code === 'HPE_HEADER_OVERFLOW') return createUndiciError('HEADERS_OVERFLOW')
  if (code?.startsWith('HPE_')) return Object.assign(error, { name: 'HTTPParserError' })
  if (code !== 'ECONNRESET') return error
  if (response?.headers['content-length'] && /close/i.test(`${response.headers.connection}`))
    return createUndiciError('RES_CONTENT_LENGTH_MISMATCH')
  return syscall === undefined ? createUndiciError('SOCKET') : error
}

function keepSocketAlive(socket: Socket): boolean {
  const hint = socket._keepAliveMs
  const timeout = Number.isFinite(hint) ? hint - KEEP_ALIVE_MS.margin : KEEP_ALIVE_MS.default
  socket.unref()
  socket.setTimeout(Math.min(timeout, KEEP_ALIVE_MS.max))
  return timeout > 0
}

function createAgent(AgentClass: typeof Agent): Agent {
  const agent = new AgentClass({ keepAlive: true, keepAliveMsecs: 60_000 })
  return Object.assign(agent, { keepSocketAlive })
}

const getAgent = perProcess(() => createAgent(Agent))
const getSecureAgent = perProcess(() => createAgent(HttpsAgent))

/** Finds a header that the client must set itself, such as one that a proxy has forwarded. */
function findHeaderError(request: RequestState, content: Content): Error | undefined {
  for (const [name, value] of request.headerList.pairs) {
    const key = name.toLowerCase()
    if (key === 'expect') return createUndiciError('NOT_SUPPORTED')
    if (key === 'transfer-encoding' || key === 'keep-alive' || key === 'upgrade')
      return createUndiciError('INVALID_ARG', `invalid ${key} header`)
    if (key === 'content-length' && isBuffered(content) && content.length > 0)
      if (Number(value) !== Buffer.byteLength(content))
        return createUndiciError('REQ_CONTENT_LENGTH_MISMATCH')
  }
  return undefined
}

function createClientRequest(request: RequestState, content: Content): ClientRequest {
  const { url, method } = request
  const outgoing = new ClientRequest({
    host: removeBrackets(url.hostname),
    port: url.port,
    path: url.pathname + url.search,
    method,
    agent: url.protocol === 'https:' ? getSecureAgent() : getAgent(),
    timeout: CONNECT_TIMEOUT_MS,
  })
  for (const [name, value] of request.headerList.pairs)
    if (name.toLowerCase() !== 'host') outgoing.appendHeader(name, value)
  if (!outgoing.hasHeader('accept')) outgoing.setHeader('accept', '*/*')
  if (!outgoing.hasHeader('user-agent')) outgoing.setHeader('user-agent', 'node')
  if (isBuffered(content)) outgoing.setHeader('content-length', Buffer.byteLength(content))
  // Unlike `http`, `fetch` keeps the case of a method.
  outgoing.method = method
  return outgoing
}

/** @param responseTimeout the longest silence of the server in ms; 0 for no limit */
export function sendRequest(
  request: RequestState,
  content: Content,
  { onResponse, onError }: ResponseListener,
  responseTimeout: number = RESPONSE_TIMEOUT_MS,
): void {
  const headerError = findHeaderError(request, content)
  if (headerError !== undefined) throw createFetchError(headerError)
  const { signal } = request
  const outgoing = createClientRequest(request, content)
  // This one takes over from the connect timeout once the socket is connected.
  outgoing.setTimeout(responseTimeout)
  if (signal) {
    const abort = () => {
      onError(signal.reason)
      outgoing.destroy()
    }
    const listen = () => signal.addEventListener('abort', abort)
    if (jobs.tracker === null) listen()
    else trackCallSignal(signal, listen)
    outgoing.on('close', () => signal.removeEventListener('abort', abort))
  }
  // The first error is the cause of any later ones.
  let cause: Error | undefined
  const findCause = (error: Error) => (cause ??= toUndiciError(error, outgoing.res))
  const fail = (error: Error) => outgoing.destroy((cause ??= error))
  outgoing.on('error', (error) => onError(createFetchError(findCause(error))))
  outgoing.on('continue', () => {
    fail(createUndiciError('SOCKET', 'bad response'))
    onError(createFetchError(cause))
  })
  outgoing.on('upgrade', (_, socket: Socket) => {
    socket.destroy()
    onError(createFetchError(createUndiciError('SOCKET', 'bad upgrade')))
  })
  outgoing.on('timeout', () => {
    if (outgoing.res !== null) return
    fail(createUndiciError(outgoing.socket!.connecting ? 'CONNECT_TIMEOUT' : 'HEADERS_TIMEOUT'))
  })
  // Most responses are complete by the next tick and need no stream.
  outgoing.on('response', (incoming: IncomingMessage) =>
    nextTick(() =>
      onResponse(
        {
          status: incoming.statusCode!,
          statusText: incoming.statusMessage!,
          rawHeaders: incoming.rawHeaders,
        },
        // Asking for more than an ended stream holds returns all of its chunks, and ends it.
        incoming.complete
          ? (incoming.read(incoming.readableLength + 1) ?? Buffer.alloc(0))
          : createBodyStream(incoming, signal, findCause),
      ),
    ),
  )
  if (content === null || isBuffered(content)) outgoing.end(content)
  else stream.Readable.from(content).on('error', fail).pipe(outgoing)
}

/**
 * Uses a separate buffer, so that the connection is released even if a short body is never read.
 */
function createBodyStream(
  incoming: IncomingMessage,
  signal: AbortSignal | undefined,
  findCause: (error: Error) => Error,
): Content {
  const body = new stream.Readable({ read: () => incoming.resume(), highWaterMark: 65_536 })
  incoming.on('data', (bytes) => body.push(bytes) || incoming.pause())
  incoming.on('end', () => (signal?.aborted ? body.destroy(signal.reason) : body.push(null)))
  incoming.on('error', (error) => body.destroy(createBodyError(findCause(error), signal)))
  incoming.on('timeout', () => {
    // The server is not late while the program does not read.
    if (incoming.isPaused()) incoming.setTimeout(incoming.socket.timeout!)
    else incoming.destroy(createUndiciError('BODY_TIMEOUT'))
  })
  return body.on('error', () => {}).on('close', () => incoming.destroy())
}
