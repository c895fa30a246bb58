import { addListeners } from '../builtins/listeners.ts'
import { stream } from '../builtins/streams.ts'
import { isInProcess } from '../emulated-process.ts'
import { jobs, nextTick } from '../loop/jobs.ts'
import type { Socket } from '../sockets/socket.ts'
import { type HeadersByName, toDistinctHeaders, toHeaders } from './header-fields.ts'
import type { MessageHead } from './parser.ts'

const ownAttributes = { writable: true, enumerable: true, configurable: true }

/** `http.IncomingMessage`. */
export class IncomingMessage extends stream.Readable {
  socket: Socket
  headers: HeadersByName = {}
  rawHeaders: string[] = []
  rawTrailers: string[] = []
  method: string | null = null
  url = ''
  statusCode: number | null = null
  statusMessage: string | null = null
  httpVersion = '1.1'
  httpVersionMajor = 1
  httpVersionMinor = 1
  upgrade = false
  complete = false
  aborted = false
  /** The request, if this message is a response. */
  declare req: object
  declare _eventsCount: number
  // The stream library recognizes a server request by these two fields, and keeps its socket open
  // for the response when destroying it.
  _consuming = false
  _dumped = false
  #controller: AbortController | null = null
  #isExchangeComplete = false
  #removeCloseListener: (() => void) | null = null

  constructor(socket: Socket) {
    super({ highWaterMark: socket?.readableHighWaterMark })
    this.socket = socket
    // As in Node.js, the stream does not read ahead until it is consumed.
    getReadableState(this).readingMore = true
  }

  get connection(): Socket {
    return this.socket
  }

  set connection(socket: Socket) {
    this.socket = socket
  }

  /** An old name of `socket`. form-data finds the path of a response's request through it. */
  get client(): Socket {
    return this.socket
  }

  /** Applications keep their own data under this name. */
  set client(value: unknown) {
    Object.defineProperty(this, 'client', { value, ...ownAttributes })
  }

  /** Is aborted if the connection closes before the exchange is complete. */
  get signal(): AbortSignal | undefined {
    if (!(#controller in this) || !isInProcess()) return undefined
    if (this.#controller === null) {
      const controller = new AbortController()
      this.#controller = controller
      const socket = this.#isExchangeComplete ? null : this.socket
      if (this.aborted || socket?.destroyed) controller.abort()
      else if (socket)
        this.#removeCloseListener = addListeners(socket, { close: () => controller.abort() })
    }
    return this.#controller.signal
  }

  set signal(value: unknown) {
    Object.defineProperty(this, 'signal', { value, ...ownAttributes })
  }

  /** From now on, closing the connection does not abort the signal. */
  _completeExchange(): void {
    if (!(#controller in this)) return
    this.#isExchangeComplete = true
    this.#removeCloseListener?.()
  }

  get trailers(): HeadersByName {
    return toHeaders(this.rawTrailers)
  }

  get headersDistinct(): HeadersByName {
    return toDistinctHeaders(this.rawHeaders)
  }

  get trailersDistinct(): HeadersByName {
    return toDistinctHeaders(this.rawTrailers)
  }

  /** serverless-express builds its requests with this. */
  _addHeaderLines(rawHeaders: string[]): void {
    this.rawHeaders = rawHeaders
    this.headers = toHeaders(rawHeaders)
  }

  /** Discards the body, unless it is being read. */
  _dump(): void {
    if (this._consuming || this.readableDidRead) return
    this._dumped = true
    if (this.#isCompleteAndUnobserved) jobs.ticks.push(IncomingMessage.#drop, this)
    else this.resume()
  }

  /** Ends a message that has no listeners in one tick instead of the stream's five. */
  static #drop(message: IncomingMessage): void {
    const state = getReadableState(message)
    if (message.#isCompleteAndUnobserved)
      state.endEmitted = state.destroyed = state.closed = state.closeEmitted = true
    else message.resume()
  }

  get #isCompleteAndUnobserved(): boolean {
    return this.complete && this._eventsCount === 0 && this.readableLength === 0
  }

  setTimeout(delay: number, callback?: () => void): this {
    if (callback) this.on('timeout', callback)
    this.socket.setTimeout(delay)
    return this
  }

  override _read(): void {
    if (!this._consuming) getReadableState(this).readingMore = false
    this._consuming = true
    if (!this.complete) this.socket?.resume()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (!this.readableEnded || !this.complete) {
      this.aborted = true
      this.emit('aborted')
      if (#controller in this) this.#controller?.abort()
      this.socket?.destroy(error ?? undefined)
    }
    nextTick(done, error !== null && this.listenerCount('error') > 0 ? error : null)
  }
}

function getReadableState(message: IncomingMessage): Record<string, boolean> {
  return (message as unknown as { _readableState: Record<string, boolean> })._readableState
}

/** Copies a parsed start line and headers into a message. */
export function applyHead(
  message: IncomingMessage,
  { fields, method, url, status, reason, version }: MessageHead,
): IncomingMessage {
  message.headers =
    fields.headers['set-cookie'] === undefined ? { ...fields.headers } : toHeaders(fields.raw)
  message.rawHeaders = fields.raw.slice()
  message.method = method
  message.url = url
  message.statusCode = status
  message.statusMessage = reason
  message.httpVersion = version
  message.httpVersionMajor = version.charCodeAt(0) - 48
  message.httpVersionMinor = version.charCodeAt(2) - 48
  return message
}

export function completeMessage(message: IncomingMessage, rawTrailers: string[]): void {
  message.rawTrailers = rawTrailers
  message.complete = true
  message.push(null)
  message.socket?.resume()
}
