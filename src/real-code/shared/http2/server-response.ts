import type { EventEmitter } from 'node:events'
import type { Duplex, Stream } from 'node:stream'
import { token } from '../http/token.ts'
import type { Done } from '../sockets/socket-options.ts'
import { createCodedError, createInvalidArgTypeError } from '../system-error.ts'
import { createHeaderNameError, createHttp2Error } from './errors.ts'
import {
  appendHeader,
  copyHeaders,
  type GivenHeaders,
  type Headers,
  type HeaderValue,
} from './headers.ts'
import { type Http2Host, refuseMethods } from './host.ts'
import { createSocketView } from './server-request.ts'
import type { ServerStreamApi } from './stream-classes.ts'

export type ResponseClass = new (stream: ServerStreamApi) => Stream

/** The properties of a writable stream that a response takes from its own. */
const writableProperties = [
  'writableCorked',
  'writableFinished',
  'writableHighWaterMark',
  'writableLength',
  'writableNeedDrain',
  'writableObjectMode',
] as const

/** Defines the second argument of a server's event `request`, which resembles that of `node:http`. */
export function defineResponse(host: Http2Host): ResponseClass {
  class Http2ServerResponse extends host.Stream {
    readonly stream: ServerStreamApi
    statusMessage = ''
    sendDate = true
    writable = true
    writableEnded = false
    readonly #headers = copyHeaders()
    readonly #trailers = copyHeaders()
    readonly #socket: Duplex
    #statusCode = 200
    #isClosed = false

    constructor(stream: ServerStreamApi) {
      super()
      this.stream = stream
      this.#socket = createSocketView(stream)
      stream.on('drain', () => this.emit('drain'))
      stream.on('timeout', () => this.emit('timeout'))
      stream.on('wantTrailers', () => stream.sendTrailers(this.#trailers))
      stream.on('close', () => {
        this.#isClosed = true
        this.emit('finish')
        this.emit('close')
      })
    }

    get statusCode(): number {
      return this.#statusCode
    }

    set statusCode(given: number) {
      const status = given | 0
      if (status < 100 || status > 599) throw createHttp2Error('STATUS_INVALID', status)
      if (status < 200) throw createHttp2Error('INFO_STATUS_NOT_ALLOWED')
      this.#statusCode = status
    }

    get socket(): Duplex | undefined {
      return this.#isClosed ? undefined : this.#socket
    }

    get connection(): Duplex | undefined {
      return this.socket
    }

    get headersSent(): boolean {
      return this.stream.headersSent
    }

    get finished(): boolean {
      return this.writableEnded
    }

    getHeader(name: string): HeaderValue {
      return this.#headers[normalizeName(name)]
    }

    getHeaders(): Headers {
      return copyHeaders(this.#headers)
    }

    getHeaderNames(): string[] {
      return Object.keys(this.#headers)
    }

    hasHeader(name: string): boolean {
      return normalizeName(name) in this.#headers
    }

    setHeader(name: string, value: HeaderValue): void {
      this.#requireUnsentHeaders()
      const key = checkHeader(name, value)
      if (this.#admitHeader(key)) this.#headers[key] = value
    }

    appendHeader(name: string, value: HeaderValue): void {
      this.#requireUnsentHeaders()
      const key = checkHeader(name, value)
      if (this.#admitHeader(key)) appendHeader(this.#headers, key, value)
    }

    removeHeader(name: string): void {
      this.#requireUnsentHeaders()
      const key = normalizeName(name)
      if (key === 'date') this.sendDate = false
      else delete this.#headers[key]
    }

    setTrailer(name: string, value: HeaderValue): void {
      this.#trailers[checkHeader(name, value)] = value
    }

    addTrailers(trailers: Headers): void {
      for (const [name, value] of Object.entries(trailers)) this.setTrailer(name, value)
    }

    /** A status message, which HTTP/2 does not have, may precede the headers. */
    writeHead(status: number, ...rest: unknown[]): this {
      const { stream, sendDate, writableEnded: endStream } = this
      if (stream.destroyed || stream.closed) return this
      this.#requireUnsentHeaders()
      const headers = copyHeaders(rest.find((it) => typeof it === 'object') as GivenHeaders)
      for (const [name, value] of Object.entries(headers)) this.setHeader(name, value)
      this.#statusCode = status
      const options = { endStream, sendDate, waitForTrailers: true }
      stream.respond({ ...this.#headers, ':status': status }, options)
      return this
    }

    flushHeaders(): void {
      if (!this.headersSent) this.writeHead(this.statusCode)
    }

    write(chunk: unknown, ...rest: unknown[]): boolean {
      const done = rest.find((it) => typeof it === 'function') as Done | undefined
      const encoding = rest.find((it) => typeof it === 'string') as BufferEncoding
      if (this.writableEnded || this.#isClosed) {
        const error = this.writableEnded
          ? createCodedError('ERR_STREAM_WRITE_AFTER_END', 'write after end')
          : createHttp2Error('INVALID_STREAM')
        if (done) host.nextTick(() => done(error))
        this.destroy(error)
        return false
      }
      this.flushHeaders()
      if (!this.stream.headRequest) return this.stream.write(chunk, encoding, done)
      if (done) host.nextTick(done)
      return true
    }

    end(...args: unknown[]): this {
      const done = typeof args.at(-1) === 'function' ? (args.pop() as () => void) : undefined
      const [chunk, encoding] = args
      if (this.writableEnded || this.#isClosed) {
        if (done) host.nextTick(done)
        return this
      }
      if (chunk !== undefined && chunk !== null) this.write(chunk, encoding)
      this.writableEnded = true
      const finisher: EventEmitter = this.stream.writableEnded ? this : this.stream
      if (done) finisher.once('finish', done)
      this.flushHeaders()
      this.stream.end()
      return this
    }

    cork(): void {
      this.stream.cork()
    }

    uncork(): void {
      this.stream.uncork()
    }

    destroy(error?: Error): void {
      this.stream.destroy(error)
    }

    setTimeout(delay: number, callback?: () => void): void {
      this.stream.setTimeout(delay, callback)
    }

    #admitHeader(name: string): boolean {
      if (!token.test(name)) this.destroy(createHeaderNameError(name))
      // Node.js drops this header of HTTP/1, which frameworks set.
      return name !== 'connection'
    }

    #requireUnsentHeaders(): void {
      if (this.headersSent) throw createHttp2Error('HEADERS_SENT')
    }
  }

  forwardWritableProperties(Http2ServerResponse.prototype)
  const refused = ['createPushResponse', 'writeContinue', 'writeEarlyHints', 'writeInformation']
  refuseMethods(host, Http2ServerResponse, refused)
  return Http2ServerResponse
}

function normalizeName(name: string): string {
  if (typeof name !== 'string') throw createInvalidArgTypeError('name', 'string', name)
  return name.trim().toLowerCase()
}

/** Follows `assertValidHeader` in Node's `internal/http2/compat`. Returns the normalized name. */
function checkHeader(given: string, value: unknown): string {
  const name = normalizeName(given)
  if (name === '' || name.includes(' ')) throw createHeaderNameError(name)
  if (name.startsWith(':')) throw createHttp2Error('PSEUDOHEADER_NOT_ALLOWED')
  if (value === undefined || value === null)
    throw createHttp2Error('INVALID_HEADER_VALUE', `"${value}" for header "${name}"`)
  return name
}

function forwardWritableProperties(prototype: object): void {
  for (const name of writableProperties)
    Object.defineProperty(prototype, name, {
      get(this: { readonly stream: ServerStreamApi }) {
        return this.stream[name]
      },
    })
}
