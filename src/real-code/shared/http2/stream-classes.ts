// The classes of the streams that users see. They extend the host's `Duplex`.

import type { Duplex } from 'node:stream'
import { errorCodes } from '../../../simulator/trace/wire/http2.ts'
import type { Done } from '../sockets/socket-options.ts'
import { createHttp2Error } from './errors.ts'
import { copyHeaders, type Headers, toFields } from './headers.ts'
import { type Http2Host, refuseMethods } from './host.ts'
import { type Chunk, Stream, type StreamOwner } from './stream.ts'

export interface StreamOptions {
  readonly endStream?: boolean
  readonly waitForTrailers?: boolean
  readonly sendDate?: boolean
  readonly signal?: AbortSignal
}

/** What a request and its response use of their stream. */
export interface ServerStreamApi extends Duplex {
  readonly session: { readonly socket: Duplex | undefined } | undefined
  readonly headersSent: boolean
  readonly headRequest: boolean
  respond(headers: Headers, options: StreamOptions): void
  sendTrailers(headers: Headers): void
  setTimeout(delay: number, callback?: () => void): this
}

/** Is given explicitly, because the default of Node.js depends on the platform. */
export const highWaterMark = 65_536

const statusesWithoutBody = [204, 205, 304]

/** Returns a function that creates a stream of a client's or a server's session. */
export function defineStreams(host: Http2Host): (owner: StreamOwner) => Stream {
  const base = defineStream(host)
  const ServerHttp2Stream = defineServerStream(host, base)
  const { Http2Stream, getStream } = base
  return (owner) => getStream(new (owner.isServer ? ServerHttp2Stream : Http2Stream)(owner))
}

/** Defines the class of all streams, and a function that returns the private state of one. */
function defineStream(host: Http2Host) {
  let getStream: (api: Http2Stream) => Stream

  class Http2Stream extends host.Duplex {
    readonly #stream: Stream
    endAfterHeaders = false

    static {
      getStream = (api) => api.#stream
      // The base class has this property too, with another meaning.
      Object.defineProperty(Http2Stream.prototype, 'closed', {
        get(this: Http2Stream) {
          return #stream in this && this.#stream.isClosed
        },
      })
    }

    constructor(owner: StreamOwner) {
      super({ allowHalfOpen: true, decodeStrings: false, autoDestroy: false, highWaterMark })
      this.#stream = new Stream(host, owner, this)
    }

    get id(): number | undefined {
      return this.#stream.state?.id
    }

    get pending(): boolean {
      return this.id === undefined
    }

    get session(): object | undefined {
      return this.destroyed ? undefined : this.#stream.owner.api
    }

    get aborted(): boolean {
      return this.#stream.isAborted
    }

    get rstCode(): number {
      return this.#stream.resetCode
    }

    get headersSent(): boolean {
      return this.sentHeaders !== undefined
    }

    get sentHeaders(): Headers | undefined {
      return this.#stream.sentHeaders
    }

    get sentTrailers(): Headers | undefined {
      return this.#stream.sentTrailers
    }

    get bufferSize(): number {
      return this.writableLength
    }

    get state(): object {
      const { state } = this.#stream
      if (state === undefined || this.destroyed) return {}
      return { localClose: Number(state.hasSentEnd), remoteClose: Number(state.hasReceivedEnd) }
    }

    sendTrailers(headers?: Headers): void {
      this.#stream.sendTrailers(headers)
    }

    close(code: number = errorCodes.none, callback?: () => void): void {
      if (callback && !this.closed) this.once('close', callback)
      this.#stream.close(code)
    }

    setTimeout(delay: number, callback?: () => void): this {
      if (!this.destroyed) this.#stream.idleTimer.set(delay, callback)
      return this
    }

    override _read(): void {
      this.#stream.read()
    }

    override _writev(chunks: Chunk[], done: Done): void {
      this.#stream.write(chunks, done)
    }

    override _final(done: Done): void {
      this.#stream.finish(done)
    }

    override _destroy(error: Error | null, done: Done): void {
      done(this.#stream.destroy(error))
    }
  }

  refuseMethods(host, Http2Stream, ['priority'])
  return { Http2Stream, getStream: getStream! }
}

function defineServerStream(
  host: Http2Host,
  { Http2Stream, getStream }: ReturnType<typeof defineStream>,
) {
  class ServerHttp2Stream extends Http2Stream {
    readonly pushAllowed = false
    headRequest = false

    respond(given?: Headers, options: StreamOptions = {}): void {
      const stream = getStream(this)
      stream.requireOpen()
      if (this.headersSent) throw createHttp2Error('HEADERS_SENT')
      const headers = copyHeaders(given)
      const status = Number(headers[':status']) | 0 || 200
      if (status < 200 || status > 599) throw createHttp2Error('STATUS_INVALID', status)
      headers[':status'] = status
      if (options.sendDate !== false) headers.date ??= new Date(host.now()).toUTCString()
      const fields = toFields(headers, 'response')
      const isLast = options.endStream || this.headRequest || statusesWithoutBody.includes(status)
      stream.sentHeaders = headers
      if (options.waitForTrailers && !isLast) stream.trailers = 'later'
      stream.connection!.sendHeaders(stream.state!, fields, isLast)
      if (isLast) this.end()
    }

    override _writev(chunks: Chunk[], done: Done): void {
      if (!this.headersSent && !this.closed) this.respond()
      super._writev(chunks, done)
    }
  }

  refuseMethods(host, ServerHttp2Stream, [
    'additionalHeaders',
    'pushStream',
    'respondWithFD',
    'respondWithFile',
  ])
  return ServerHttp2Stream
}
