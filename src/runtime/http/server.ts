import { STATUS_CODES } from 'node:http'
import type { Micros } from '../../simulator/kernel/time.ts'
import { addListeners } from '../builtins/listeners.ts'
import { currentProcess } from '../emulated-process.ts'
import { jobs } from '../loop/jobs.ts'
import type { Task } from '../loop/task-queue.ts'
import { Server } from '../sockets/server.ts'
import type { Socket } from '../sockets/socket.ts'
import { createStacklessError } from '../system-error.ts'
import { applyHead, completeMessage, IncomingMessage } from './incoming-message.ts'
import { closeMessage } from './outgoing-message.ts'
import { HttpParser, isKeepAlive, type MessageHead } from './parser.ts'
import { ServerResponse } from './server-response.ts'

type Listener = (request: IncomingMessage, response: ServerResponse) => void

interface ServerOptions {
  readonly keepAliveTimeout?: number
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
  maxRequestsPerSocket = 0
  httpAllowHalfOpen = false
  keepAliveTimeout: number
  headersTimeout: number
  requestTimeout: number
  readonly _options: ServerOptions
  readonly #serverConnections = new Set<ServerConnection>()
  /** The creation time on the process's monotonic clock (`steadyNow`), in µs. */
  readonly #createdAt = currentProcess().steadyNow

  constructor(optionsOrListener?: ServerOptions | Listener, listener?: Listener) {
    super({ ...optionsOrListener, allowHalfOpen: true })
    const options: ServerOptions = { ...optionsOrListener }
    this._options = options
    this.keepAliveTimeout = options.keepAliveTimeout ?? 5_000
    this.requestTimeout = options.requestTimeout ?? 300_000
    this.headersTimeout = options.headersTimeout ?? Math.min(60_000, this.requestTimeout)
    for (const target of [optionsOrListener, listener])
      if (typeof target === 'function') this.on('request', target)
    this.on('connection', (socket) =>
      this.#serverConnections.add(new ServerConnection(this, socket, this.#serverConnections)),
    )
  }

  setTimeout(delay: number, callback?: () => void): this {
    this.timeout = delay
    return callback ? this.on('timeout', callback) : this
  }

  closeAllConnections(): void {
    for (const { socket } of this.#serverConnections) socket.destroy()
  }

  closeIdleConnections(): void {
    for (const { socket, isIdle } of this.#serverConnections) if (isIdle) socket.destroy()
  }

  override close(callback?: (error?: Error) => void): this {
    this.closeIdleConnections()
    return super.close(callback)
  }

  /**
   * Node.js checks for request timeouts only periodically. Returns the first check after `time`.
   */
  _checkAfter(time: Micros): Micros {
    const interval = (this._options.connectionsCheckingInterval || 30_000) * 1_000
    return time + interval - ((time - this.#createdAt) % interval)
  }
}

const ERROR_STATUSES: Record<string, number> = {
  HPE_HEADER_OVERFLOW: 431,
  ERR_HTTP_REQUEST_TIMEOUT: 408,
}

/** The server side of one HTTP connection. */
class ServerConnection {
  readonly socket: Socket
  /** Unfinished responses, in order. The first one owns the socket. */
  private readonly responses: ServerResponse[] = []
  private readonly owner = currentProcess()
  private readonly server: HttpServer
  private readonly connections: Set<ServerConnection>
  private readonly parser: HttpParser
  private request: IncomingMessage | null = null
  private requestCount = 0
  /** Destroying the socket with an error emits that error again, so repeats are ignored. */
  private lastError: Error | null = null
  private isKeptAlive = false
  /** Start time of the request that is still being received. */
  private requestStartedAt: Micros | null = null
  private requestTimeoutTask: Task | null = null
  private readonly removeListeners: () => void

  constructor(server: HttpServer, socket: Socket, connections: Set<ServerConnection>) {
    this.server = server
    this.socket = socket
    this.connections = connections
    this.parser = new HttpParser(null, server._options.maxHeaderSize)
    this.removeListeners = addListeners(socket, {
      data: (bytes: Buffer) => this.read(bytes.toString('latin1')),
      drain: () => this.responses[0]?._drained(),
      end: () => this.end(),
      error: (error: Error) => this.fail(error),
      close: () => this.abort(),
      timeout: () => {
        const targets = [
          this.request?.complete === false ? this.request : null,
          this.responses[0],
          server,
        ]
        if (!targets.map((target) => target?.emit('timeout', socket)).includes(true))
          socket.destroy()
      },
    })
    socket._parse = (bytes) => this.read(bytes)
    if (server.timeout) socket.setTimeout?.(server.timeout)
    this.armRequestTimeout()
  }

  get isIdle(): boolean {
    return this.requestStartedAt === null && this.responses.every(({ finished }) => finished)
  }

  private read(bytes: string): void {
    const { parser, socket } = this
    parser.feed(bytes)
    for (let event = parser.next(); event !== null; event = parser.next())
      if (event.kind === 'head') this.onRequestHead(event)
      else if (event.kind === 'error')
        this.fail(Object.assign(event.error, { rawPacket: Buffer.from(bytes, 'latin1') }))
      else if (event.kind === 'end') {
        this.clearRequestTimeout()
        completeMessage(this.request!, event.rawTrailers)
      } else if (!this.request!.push(event.bytes)) socket.pause()
    if (parser.isWithinMessage) this.armRequestTimeout()
  }

  private armRequestTimeout(): void {
    const { owner, server } = this
    const limit =
      (this.request?.complete !== false && server.headersTimeout) || server.requestTimeout
    this.requestStartedAt ??= owner.steadyNow
    owner.tasks.cancel(this.requestTimeoutTask)
    if (limit > 0)
      this.requestTimeoutTask = owner.schedule(
        'timer',
        server._checkAfter(this.requestStartedAt + limit * 1_000) - owner.steadyNow,
        () => {
          if (server.listening)
            this.fail(createStacklessError('ERR_HTTP_REQUEST_TIMEOUT', 'Request timeout'))
        },
      )
  }

  private clearRequestTimeout(): void {
    this.requestStartedAt = null
    this.owner.tasks.cancel(this.requestTimeoutTask)
  }

  private onRequestHead(head: MessageHead): void {
    const { server, socket } = this
    if (this.isKeptAlive) socket.setTimeout?.(server.timeout)
    this.isKeptAlive = false
    const request = applyHead(
      new (server._options.IncomingMessage ?? IncomingMessage)(socket),
      head,
    )
    this.request = request
    if (head.method === 'CONNECT') this.handOver('connect', request)
    else if (head.fields.upgrades && server.listenerCount('upgrade') > 0)
      this.handOver('upgrade', request)
    else {
      const response = new (server._options.ServerResponse ?? ServerResponse)(request)
      response.shouldKeepAlive = isKeepAlive(head)
      response._keepAliveTimeout = server.keepAliveTimeout
      response._maxRequestsPerSocket = server.maxRequestsPerSocket
      response.maxRequestsOnConnectionReached =
        ++this.requestCount >= (server.maxRequestsPerSocket || Infinity)
      response._finished = this.finish
      if (this.responses.push(response) === 1) response.assignSocket(socket)
      if (head.version !== '1.1' || this.shouldEmitRequest(request, response))
        server.emit('request', request, response)
    }
  }

  /**
   * Handles a missing Host header, the request limit and `Expect`. Returns true if the `request`
   * event should follow.
   */
  private shouldEmitRequest(request: IncomingMessage, response: ServerResponse): boolean {
    const { server } = this
    const { host, expect } = request.headers
    if (host === undefined && server._options.requireHostHeader !== false)
      response.writeHead(400, { Connection: 'close' }).end()
    else if (
      response.maxRequestsOnConnectionReached &&
      this.requestCount > server.maxRequestsPerSocket
    ) {
      server.emit('dropRequest', request, this.socket)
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
  private handOver(event: string, request: IncomingMessage): void {
    const { socket } = this
    this.connections.delete(this)
    this.clearRequestTimeout()
    this.removeListeners()
    Object.assign(socket, { _parse: null, readableFlowing: null })
    Object.assign(request, { upgrade: true, complete: true }).push(null)
    if (!this.server.emit(event, request, socket, this.parser.takeRemaining())) socket.destroy()
  }

  private readonly finish = (): void => {
    const { socket, responses, server } = this
    const response = responses.shift()
    if (response === undefined) return
    response.detachSocket(socket)
    jobs.ticks.push(closeMessage, response)
    response.req._dump()
    if (!response.shouldKeepAlive) socket.end(() => socket.destroy())
    else if (responses.length > 0) responses[0]!.assignSocket(socket)
    else if (server.keepAliveTimeout > 0) {
      // Node.js waits one second longer than the timeout that it advertises.
      socket.setTimeout?.(server.keepAliveTimeout + 1_000)
      this.isKeptAlive = true
    }
  }

  private end(): void {
    const last = this.responses.at(-1)
    if (this.parser.isWithinMessage)
      this.fail(createStacklessError('HPE_INVALID_EOF_STATE', 'Parse Error'))
    else if (last && this.server.httpAllowHalfOpen) last.shouldKeepAlive = false
    else this.socket.end()
  }

  private fail(error: NodeJS.ErrnoException): void {
    const { socket } = this
    this.clearRequestTimeout()
    if (error === this.lastError) return
    this.lastError = error
    if (this.server.emit('clientError', error, socket)) return
    const status = ERROR_STATUSES[`${error.code}`] ?? 400
    if (socket.writable && !this.responses[0]?.headersSent)
      socket.write(`HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n\r\n`)
    socket.destroy(error)
  }

  private abort(): void {
    this.connections.delete(this)
    this.clearRequestTimeout()
    for (const response of this.responses.splice(0)) {
      response.req.destroy(createStacklessError('ECONNRESET', 'aborted'))
      closeMessage(response)
    }
  }
}
