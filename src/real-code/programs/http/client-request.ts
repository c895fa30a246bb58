import { urlToHttpOptions } from 'node:url'
import { token } from '../../shared/http/token.ts'
import {
  createAbortError,
  createCodedError,
  createStacklessError,
} from '../../shared/system-error.ts'
import { addListeners } from '../builtins/listeners.ts'
import { currentProcess } from '../emulated-process.ts'
import { jobs, nextTick } from '../loop/jobs.ts'
import { isParserDetached, type Socket } from '../sockets/socket.ts'
import {
  Agent,
  type Destination,
  getHttpModule,
  obtainSocket,
  type SocketCallback,
  socketTimeout,
} from './agent.ts'
import { memoize } from './header-fields.ts'
import { applyHead, completeMessage, IncomingMessage } from './incoming-message.ts'
import type { HeadersInput } from './outgoing-headers.ts'
import { closeMessage, OutgoingMessage } from './outgoing-message.ts'
import { HttpParser, isKeepAlive, type MessageHead } from './parser.ts'

interface RequestOptions extends Destination {
  readonly protocol?: string
  readonly hostname?: string
  readonly defaultPort?: number
  readonly maxHeaderSize?: number
  readonly method?: string
  readonly headers?: HeadersInput
  readonly auth?: string
  readonly agent?: Agent | false
  /** Set by `https`. */
  readonly _defaultAgent?: Agent | undefined
  readonly setHost?: boolean
  readonly createConnection?: (options: Destination, callback: SocketCallback) => Socket | undefined
}

const METHODS_WITHOUT_BODY = new Set(['GET', 'HEAD', 'DELETE', 'OPTIONS', 'TRACE', 'CONNECT'])
const parseUrlOptions = memoize((url) => ({ ...urlToHttpOptions(new URL(url)) }))

const normalizeMethod = memoize((method) => {
  if (token.test(method)) return method.toUpperCase()
  throw createCodedError(
    'ERR_INVALID_HTTP_TOKEN',
    `Method must be a valid HTTP token ["${method}"]`,
    TypeError,
  )
})

export function normalizeOptions(first: unknown, second: unknown): RequestOptions {
  if (typeof first === 'string') return Object.assign({}, parseUrlOptions(first) as object, second)
  return first instanceof URL
    ? Object.assign(urlToHttpOptions(first) as object, second)
    : Object(first)
}

/**
 * For each socket, a function that removes its listeners. The listeners are added once per socket
 * and dispatch to its current request.
 */
const socketUnsubscribers = new WeakMap<Socket, () => void>()

/** `http.ClientRequest`. */
export class ClientRequest extends OutgoingMessage {
  method: string
  readonly host: string
  readonly protocol: string
  readonly agent: Agent | undefined
  path: string
  res: IncomingMessage | null = null
  aborted = false
  reusedSocket = false
  upgradeOrConnect = false
  timeout: number | undefined;
  [socketTimeout]: number | undefined
  readonly #parser: HttpParser
  #hasFailed = false
  /** It emits its socket's `timeout` only once, and only if it or its agent has set a timeout. */
  #timeoutStatus: 'unset' | 'set' | 'emitted' = 'unset'

  constructor(first?: unknown, second?: unknown, third?: unknown) {
    super()
    // The request is written later, when it has a socket.
    currentProcess().describer?.notes.captureOrigin()
    const options = normalizeOptions(first, second)
    const { protocol, agent, signal, createConnection } = options
    const defaultAgent = options._defaultAgent ?? getHttpModule().globalAgent
    this.protocol = options._defaultAgent ? 'https:' : 'http:'
    if (protocol && protocol !== this.protocol && protocol !== (agent || undefined)?.protocol)
      throw createCodedError(
        'ERR_INVALID_PROTOCOL',
        `Protocol "${protocol}" not supported. Expected "${this.protocol}"`,
        TypeError,
      )
    const callback = third ?? second ?? first
    // Use `on`: there is at most one response, and `once` is slower.
    if (typeof callback === 'function') this.on('response', callback as () => void)
    this.method = options.method ? normalizeMethod(options.method) : 'GET'
    this.useChunkedEncodingByDefault = !METHODS_WITHOUT_BODY.has(this.method)
    this.host = options.hostname || options.host || 'localhost'
    this.path = options.path || '/'
    if (/[^!-\xff]/.test(this.path))
      throw createCodedError(
        'ERR_UNESCAPED_CHARACTERS',
        'Request path contains unescaped characters',
        TypeError,
      )
    this.timeout = options.timeout
    this.#parser = new HttpParser(this.method, options.maxHeaderSize)
    this.agent =
      agent === false
        ? new (options._defaultAgent ? (defaultAgent.constructor as typeof Agent) : Agent)()
        : (agent ?? (createConnection ? undefined : defaultAgent))
    this.shouldKeepAlive =
      this.agent !== undefined && (this.agent.keepAlive || Number.isFinite(this.agent.maxSockets))
    const defaultPort = options.defaultPort || this.agent?.defaultPort || 80
    const origin = { host: '', port: 0, ...options }
    origin.host = this.host
    origin.port = Number(options.port || defaultPort)
    this.#setInitialHeaders(options, origin.port === defaultPort ? '' : `:${origin.port}`)
    if (signal) this.#abortOnSignal(signal)
    if (this.agent) this.agent.addRequest(this, origin)
    else
      obtainSocket(
        (callback) => createConnection!({ ...origin, path: options.socketPath }, callback),
        (error, socket) => this.onSocket(socket, error),
      )
  }

  static #listen(socket: Socket): void {
    const forCurrentRequest =
      <Arg>(handler: (request: ClientRequest, arg: Arg) => void, otherwise?: () => void) =>
      (arg: Arg) =>
        socket._httpMessage ? handler(socket._httpMessage as ClientRequest, arg) : otherwise?.()
    const parse = forCurrentRequest(
      (request, bytes: string) => request.#read(bytes),
      () => socket.destroy(),
    )
    startParsing(socket)
    const removeListeners = addListeners(socket, {
      end: forCurrentRequest((request) => request.#onSocketEnd()),
      drain: forCurrentRequest((request) => request._drained()),
      timeout: forCurrentRequest((request) => request.#onSocketTimeout()),
      error: forCurrentRequest((request, error: Error) => request.#fail(error)),
      close: forCurrentRequest((request) => request.#onSocketClose()),
    })
    socket._parse = parse
    socketUnsubscribers.set(socket, () => {
      socket.off('data', parseData)
      removeListeners()
      socketUnsubscribers.delete(socket)
    })
  }

  _implicitHeader(): void {
    this._makeHead(`${this.method} ${this.path} HTTP/1.1\r\n`, '', 'Connection: keep-alive\r\n')
  }

  onSocket(socket: Socket | undefined, error?: Error | null): void {
    jobs.ticks.push(() => {
      if (socket && !socketUnsubscribers.has(socket)) ClientRequest.#listen(socket)
      if (socket && !this.destroyed) {
        if (socket[isParserDetached]) startParsing(socket)
        if (this[socketTimeout] !== undefined) socket.setTimeout(this[socketTimeout])
        if (this.timeout !== undefined || this.agent?.options?.timeout) this.#listenForTimeout()
        this.assignSocket(socket)
        return
      }
      if (!socket?.emit('free')) socket?.destroy()
      if (error || !this.aborted) this.#fail(error ?? this.errored ?? undefined)
      closeMessage(this)
    }, undefined)
  }

  /** Unlike the `timeout` option, this starts only once the socket is connected. */
  override setTimeout(delay: number, callback?: () => void): this {
    if (this.res?.readableEnded) return this
    this.#listenForTimeout()
    if (callback) this.once('timeout', callback)
    return this._withSocket((socket) =>
      socket.connecting
        ? socket.once('connect', () => socket.setTimeout(delay))
        : socket.setTimeout(delay),
    )
  }

  clearTimeout(callback?: () => void): void {
    this.setTimeout(0, callback)
  }

  override destroy(error?: Error): this {
    if (this.destroyed) return this
    this.destroyed = true
    this.errored = error ?? null
    this.res?.removeAllListeners('data').resume()
    this.socket?.destroy(error)
    return this
  }

  abort(): void {
    if (!this.aborted) nextTick(() => this.emit('abort'))
    this.aborted = true
    this.destroy()
  }

  setNoDelay(): void {}

  setSocketKeepAlive(isOn?: boolean, delay?: number): void {
    this._withSocket((socket) => socket.setKeepAlive(isOn, delay))
  }

  #setInitialHeaders({ headers, setHost, auth }: RequestOptions, port: string): void {
    if (headers) this._applyHeaders(headers)
    if (Array.isArray(headers)) return
    if (setHost !== false && this._needsDefault('host'))
      this.setHeader('Host', (this.host.includes('::') ? `[${this.host}]` : this.host) + port)
    if (auth && this._needsDefault('authorization'))
      this.setHeader('Authorization', `Basic ${Buffer.from(auth).toString('base64')}`)
    if (!this._needsDefault('expect')) this.flushHeaders()
  }

  #onSocketEnd(): void {
    this.shouldKeepAlive = false
    this.#read(null)
    this.socket!.destroy()
  }

  #listenForTimeout(): void {
    if (this.#timeoutStatus === 'unset') this.#timeoutStatus = 'set'
  }

  #onSocketTimeout(): void {
    if (this.#timeoutStatus === 'set') {
      this.#timeoutStatus = 'emitted'
      this.emit('timeout')
    }
    this.res?.emit('timeout')
  }

  #onSocketClose(): void {
    if (this.res === null && !this.#hasFailed) this.#fail()
    if (this.res?.complete === false)
      this.res.destroy(createStacklessError('ECONNRESET', 'aborted'))
    closeMessage(this)
  }

  #abortOnSignal(signal: AbortSignal): void {
    const abort = () => this.destroy(createAbortError(signal))
    if (signal.aborted) abort()
    signal.addEventListener('abort', abort)
    this.once('close', () => signal.removeEventListener('abort', abort))
  }

  #fail(error = createStacklessError('ECONNRESET', 'socket hang up')): void {
    this.#hasFailed = true
    this.emit('error', error)
  }

  #read(bytes: string | null): void {
    const parser = this.#parser
    parser.feed(bytes)
    for (let event = parser.next(); event !== null; event = parser.next())
      if (event.kind === 'head') this.#onResponseHead(event)
      else if (event.kind === 'error') this.socket!.destroy(event.error)
      else if (event.kind === 'end' && this.res !== null) {
        stopParsing(this.socket!)
        completeMessage(this.res, event.rawTrailers)
      } else if (event.kind === 'body' && !this.res!.push(event.bytes)) this.socket!.pause()
  }

  #onResponseHead(head: MessageHead): void {
    const socket = this.socket!
    const response = applyHead(new IncomingMessage(socket), head)
    response.req = this
    if (this.res !== null) {
      // A second response to the same request.
      this.#parser.takeRemaining()
      socket.destroy()
    } else if (head.status === 101 || this.method === 'CONNECT') {
      this.#detachSocket()
      socketUnsubscribers.get(socket)!()
      Object.assign(socket, { _parse: null, readableFlowing: null }).emit('agentRemove')
      if (
        !this.emit(
          head.status === 101 ? 'upgrade' : 'connect',
          response,
          socket,
          this.#parser.takeRemaining(),
        )
      )
        socket.destroy()
    } else if (head.status! < 200) {
      if (head.status === 100) this.emit('continue')
      this.emit('information', response)
    } else {
      this.res = response
      socket._keepAliveMs = head.fields.keepAliveMs
      this.shouldKeepAlive &&= isKeepAlive(head)
      response.on('end', () => {
        response._completeExchange()
        if (this.writableFinished) this.#release()
        else this.once('finish', () => this.#release())
      })
      if (!this.emit('response', response)) response.resume()
    }
  }

  #release(): void {
    const socket = this.socket!
    if (!this.shouldKeepAlive || !socket.writable || !this.agent) {
      socket.end(() => socket.destroy())
      return
    }
    this.#detachSocket()
    jobs.ticks.push(emitFree, this)
  }

  #detachSocket(): void {
    this.destroyed = true
    this.socket!._httpMessage = null
    jobs.ticks.push(closeMessage, this)
  }
}

function parseData(this: Socket, bytes: Buffer): void {
  this._parse!(bytes.toString('latin1'))
}

function startParsing(socket: Socket): void {
  socket[isParserDetached] = false
  socket.on('data', parseData)
}

/** As in Node.js. node-fetch 2 takes a `data` listener that outlasts a response for a truncated body. */
function stopParsing(socket: Socket): void {
  socket[isParserDetached] = true
  socket.off('data', parseData)
}

/** Listeners such as agentkeepalive's read the finished request from the socket. */
function emitFree(request: ClientRequest): void {
  const socket = request.socket!
  socket._httpMessage = request
  socket.emit('free')
  socket._httpMessage = null
}
