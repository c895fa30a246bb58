import { captureRejectionSymbol, type EventEmitter } from 'node:events'
import { STATUS_CODES } from 'node:http'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { failResponse } from '../../shared/http/rejected-request.ts'
import { findCheckAfter, selectRequestLimit } from '../../shared/http/request-timeouts.ts'
import { createStacklessError } from '../../shared/system-error.ts'
import { promisify } from '../builtins/callbacks.ts'
import { addListeners } from '../builtins/listeners.ts'
import { currentProcess } from '../emulated-process.ts'
import { jobs } from '../loop/jobs.ts'
import type { Task } from '../loop/task-queue.ts'
import { Server } from '../sockets/server.ts'
import type { Socket } from '../sockets/socket.ts'
import { applyHead, completeMessage, IncomingMessage } from './incoming-message.ts'
import { closeMessage } from './outgoing-message.ts'
import { HttpParser, isKeepAlive, type MessageHead } from './parser.ts'
import { ServerResponse } from './server-response.ts'

type Listener = (request: IncomingMessage, response: ServerResponse) => void

interface ServerOptions {
  readonly keepAliveTimeout?: number
  readonly keepAliveTimeoutBuffer?: number
  readonly shouldUpgradeCallback?: (request: IncomingMessage) => boolean
  readonly headersTimeout?: number
  readonly requestTimeout?: number
  readonly connectionsCheckingInterval?: number
  readonly maxHeaderSize?: number
  readonly requireHostHeader?: boolean
  readonly IncomingMessage?: typeof IncomingMessage
  readonly ServerResponse?: typeof ServerResponse
}

/** `http.Server`. */
export class HttpServer extends Server {
  timeout = 0
  maxHeadersCount: number | null = null
  maxRequestsPerSocket = 0
  httpAllowHalfOpen = false
  keepAliveTimeout: number
  /** An idle connection stays open this much longer than the timeout that it advertises. */
  keepAliveTimeoutBuffer: number
  headersTimeout: number
  requestTimeout: number
  readonly _options: ServerOptions
  /** For each open connection, a function that says whether it is idle. */
  readonly #serverConnections = new Map<Socket, () => boolean>()
  /** The creation time on the process's monotonic clock (`steadyNow`), in µs. */
  readonly #createdAt = currentProcess().steadyNow

  constructor(optionsOrListener?: ServerOptions | Listener, listener?: Listener) {
    super({ ...optionsOrListener, allowHalfOpen: true })
    const options: ServerOptions = { ...optionsOrListener }
    this._options = options
    this.keepAliveTimeout = options.keepAliveTimeout ?? 5_000
    this.keepAliveTimeoutBuffer = options.keepAliveTimeoutBuffer ?? 1_000
    if (options.shouldUpgradeCallback) this.shouldUpgradeCallback = options.shouldUpgradeCallback
    this.requestTimeout = options.requestTimeout ?? 300_000
    this.headersTimeout = options.headersTimeout ?? Math.min(60_000, this.requestTimeout)
    for (const target of [optionsOrListener, listener])
      if (typeof target === 'function') this.on('request', target)
    this.on('connection', (socket) =>
      this.#serverConnections.set(socket, serveConnection(this, socket, this.#serverConnections)),
    )
  }

  setTimeout(delay: number, callback?: () => void): this {
    this.timeout = delay
    return callback ? this.on('timeout', callback) : this
  }

  shouldUpgradeCallback(_request: IncomingMessage): boolean {
    return this.listenerCount('upgrade') > 0
  }

  closeAllConnections(): void {
    for (const socket of this.#serverConnections.keys()) socket.destroy()
  }

  closeIdleConnections(): void {
    for (const [socket, isIdle] of this.#serverConnections) if (isIdle()) socket.destroy()
  }

  override close(callback?: (error?: Error) => void): this {
    this.closeIdleConnections()
    return super.close(callback)
  }

  /** Unlike that of `net.Server`, it rejects if the server is not listening. */
  override [Symbol.asyncDispose](): Promise<unknown> {
    return promisify(this.close).call(this)
  }

  override [captureRejectionSymbol](error: Error, event: unknown, ...args: unknown[]): void {
    if (event === 'request') failResponse(args[1] as ServerResponse)
    else super[captureRejectionSymbol](error, event, ...args)
  }

  /** Returns the first check for request timeouts after `time`. */
  _checkAfter(time: Micros): Micros {
    const interval = (this._options.connectionsCheckingInterval || 30_000) * 1_000
    return findCheckAfter(time, this.#createdAt, interval)
  }
}

const ERROR_STATUSES: Record<string, number> = {
  HPE_HEADER_OVERFLOW: 431,
  ERR_HTTP_REQUEST_TIMEOUT: 408,
}

/** Serves one HTTP connection. Returns a function that says whether it is idle. */
function serveConnection(
  server: HttpServer,
  socket: Socket,
  connections: Map<Socket, unknown>,
): () => boolean {
  /** Unfinished responses, in order. The first one owns the socket. */
  const responses: ServerResponse[] = []
  const owner = currentProcess()
  let request: IncomingMessage | null = null
  let requestCount = 0
  /** Destroying the socket with an error emits that error again, so repeats are ignored. */
  let lastError: Error | null = null
  let isKeptAlive = false
  /** Start time of the request that is still being received. */
  let requestStartedAt: Micros | null = null
  let requestTimeoutTask: Task | null = null

  const finish = (): void => {
    const response = responses.shift()
    if (response === undefined) return
    response.detachSocket(socket)
    jobs.ticks.push(closeMessage, response)
    response.req._completeExchange()
    response.req._dump()
    if (!response.shouldKeepAlive) socket.end(() => socket.destroy())
    else if (responses.length > 0) responses[0]!.assignSocket(socket)
    else if (server.keepAliveTimeout > 0) {
      socket.setTimeout?.(server.keepAliveTimeout + server.keepAliveTimeoutBuffer)
      isKeptAlive = true
    }
  }

  const parser = new HttpParser(
    null,
    server._options.maxHeaderSize,
    Math.max(0, server.maxHeadersCount ?? 0) || Infinity,
  )
  const removeListeners = addListeners(socket, {
    data: (bytes: Buffer) => read(bytes.toString('latin1')),
    drain: () => responses[0]?._drained(),
    end,
    error: fail,
    close: abort,
    timeout: () => {
      const targets = [request?.complete === false ? request : null, responses[0], server]
      if (
        !targets
          .map((target?: EventEmitter | null) => target?.emit('timeout', socket))
          .includes(true)
      )
        socket.destroy()
    },
  })
  socket._parse = read
  if (server.timeout) socket.setTimeout?.(server.timeout)
  armRequestTimeout()

  function read(bytes: string): void {
    parser.feed(bytes)
    for (let event = parser.next(); event !== null; event = parser.next())
      if (event.kind === 'head') onRequestHead(event)
      else if (event.kind === 'error')
        fail(Object.assign(event.error, { rawPacket: Buffer.from(bytes, 'latin1') }))
      else if (event.kind === 'end') {
        clearRequestTimeout()
        completeMessage(request!, event.rawTrailers)
      } else if (!request!.push(event.bytes)) socket.pause()
    if (parser.isWithinMessage) armRequestTimeout()
  }

  function armRequestTimeout(): void {
    const limit = selectRequestLimit(server, request?.complete === false)
    requestStartedAt ??= owner.steadyNow
    owner.tasks.cancel(requestTimeoutTask)
    if (limit > 0)
      requestTimeoutTask = owner.schedule(
        'timer',
        server._checkAfter(requestStartedAt + limit * 1_000) - owner.steadyNow,
        () => {
          if (server.listening)
            fail(createStacklessError('ERR_HTTP_REQUEST_TIMEOUT', 'Request timeout'))
        },
      )
  }

  function clearRequestTimeout(): void {
    requestStartedAt = null
    owner.tasks.cancel(requestTimeoutTask)
  }

  function onRequestHead(head: MessageHead): void {
    if (isKeptAlive) socket.setTimeout?.(server.timeout)
    isKeptAlive = false
    request = applyHead(new (server._options.IncomingMessage ?? IncomingMessage)(socket), head)
    if (head.method === 'CONNECT') handOver('connect', request)
    else if (head.fields.upgrades && server.shouldUpgradeCallback(request))
      handOver('upgrade', request)
    else {
      const response = new (server._options.ServerResponse ?? ServerResponse)(request)
      response.shouldKeepAlive = isKeepAlive(head)
      response._keepAliveTimeout = server.keepAliveTimeout
      response._maxRequestsPerSocket = server.maxRequestsPerSocket
      response.maxRequestsOnConnectionReached =
        ++requestCount >= (server.maxRequestsPerSocket || Infinity)
      response._finished = finish
      if (responses.push(response) === 1) response.assignSocket(socket)
      if (head.version !== '1.1' || shouldEmitRequest(request, response))
        server.emit('request', request, response)
    }
  }

  /**
   * Handles a missing Host header, the request limit and `Expect`. Returns true if the `request`
   * event should follow.
   */
  function shouldEmitRequest(request: IncomingMessage, response: ServerResponse): boolean {
    const { host, expect } = request.headers
    if (host === undefined && server._options.requireHostHeader !== false)
      response.writeHead(400, { Connection: 'close' }).end()
    else if (
      response.maxRequestsOnConnectionReached &&
      requestCount > server.maxRequestsPerSocket
    ) {
      server.emit('dropRequest', request, socket)
      response.writeHead(503).end()
    } else if (expect === undefined) return true
    else if (!/\b100-continue\b/i.test(`${expect}`)) {
      if (!server.emit('checkExpectation', request, response)) response.writeHead(417).end()
    } else if (!server.emit('checkContinue', request, response)) {
      response.writeContinue()
      return true
    }
    return false
  }

  /**
   * Passes the socket to the server's `upgrade` or `connect` listeners and stops parsing HTTP on
   * it.
   */
  function handOver(event: string, request: IncomingMessage): void {
    connections.delete(socket)
    clearRequestTimeout()
    removeListeners()
    Object.assign(socket, { _parse: null, readableFlowing: null })
    Object.assign(request, { upgrade: true, complete: true }).push(null)
    if (!server.emit(event, request, socket, parser.takeRemaining())) socket.destroy()
  }

  function end(): void {
    const last = responses.at(-1)
    if (parser.isWithinMessage) fail(createStacklessError('HPE_INVALID_EOF_STATE', 'Parse Error'))
    else if (last && server.httpAllowHalfOpen) last.shouldKeepAlive = false
    else socket.end()
  }

  function fail(error: NodeJS.ErrnoException): void {
    clearRequestTimeout()
    if (error === lastError) return
    lastError = error
    if (server.emit('clientError', error, socket)) return
    const status = ERROR_STATUSES[`${error.code}`] ?? 400
    if (socket.writable && !responses[0]?.headersSent)
      socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`)
    socket.destroy(error)
  }

  function abort(): void {
    connections.delete(socket)
    clearRequestTimeout()
    for (const response of responses.splice(0)) {
      response.req.destroy(createStacklessError('ECONNRESET', 'aborted'))
      closeMessage(response)
    }
  }

  return () => requestStartedAt === null && responses.every(({ finished }) => finished)
}
