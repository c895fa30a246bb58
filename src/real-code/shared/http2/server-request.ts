import type { Duplex, Readable } from 'node:stream'
import type { Headers } from './headers.ts'
import type { Http2Host } from './host.ts'
import { incompleteStreams } from './stream.ts'
import { highWaterMark, type ServerStreamApi } from './stream-classes.ts'

export type RequestClass = new (
  stream: ServerStreamApi,
  headers: Headers,
  options: undefined,
  rawHeaders: readonly string[],
) => Readable

/** The members of a request's socket that belong to its stream, because others share the socket. */
const streamMembers = new Set<PropertyKey>([
  'on',
  'once',
  'off',
  'addListener',
  'removeListener',
  'emit',
  'end',
  'destroy',
  'destroyed',
  'writable',
  'readable',
  'setTimeout',
])

/** Returns the `socket` of a request and its response. */
export function createSocketView(stream: ServerStreamApi): Duplex {
  return new Proxy(stream, {
    get(_, key) {
      const owner = streamMembers.has(key) ? stream : (stream.session?.socket ?? stream)
      const value = Reflect.get(owner, key)
      return typeof value === 'function' ? value.bind(owner) : value
    },
  })
}

/** Defines the first argument of a server's event `request`, which resembles that of `node:http`. */
export function defineRequest(host: Http2Host): RequestClass {
  return class Http2ServerRequest extends host.Readable {
    readonly httpVersion = '2.0'
    readonly httpVersionMajor = 2
    readonly httpVersionMinor = 0
    readonly stream: ServerStreamApi
    readonly socket: Duplex
    readonly headers: Headers
    readonly rawHeaders: readonly string[]
    readonly trailers: Headers = {}
    readonly rawTrailers: string[] = []
    method: unknown
    url: unknown
    aborted = false
    #hasRead = false

    constructor(stream: ServerStreamApi, headers: Headers, _: undefined, raw: readonly string[]) {
      super({ autoDestroy: false, highWaterMark })
      this.stream = stream
      this.socket = createSocketView(stream)
      this.headers = headers
      this.rawHeaders = raw
      this.method = headers[':method']
      this.url = headers[':path']
      this.#forwardEvents(stream)
    }

    #forwardEvents(stream: ServerStreamApi): void {
      stream.on('trailers', (trailers, _flags, rawTrailers) => {
        Object.assign(this.trailers, trailers)
        this.rawTrailers.push(...rawTrailers)
      })
      stream.on('end', () => incompleteStreams.has(stream) || this.push(null))
      // The event `aborted` reports a stream that has failed.
      stream.on('error', () => {})
      stream.on('aborted', () => {
        this.aborted = true
        this.emit('aborted')
      })
      stream.on('timeout', () => this.emit('timeout'))
      stream.on('close', () => {
        // A truncated body has no event `end`.
        if (incompleteStreams.has(stream)) {
          this.destroy()
          return
        }
        this.push(null)
        if (!this.#hasRead) this.resume()
        this.emit('close')
      })
      this.on('pause', () => stream.pause())
      this.on('resume', () => stream.resume())
    }

    get authority(): unknown {
      return this.headers[':authority'] ?? this.headers.host
    }

    get scheme(): unknown {
      return this.headers[':scheme']
    }

    get connection(): Duplex {
      return this.socket
    }

    get complete(): boolean {
      return this.aborted || this.readableEnded || this.stream.destroyed
    }

    setTimeout(delay: number, callback?: () => void): this {
      this.stream.setTimeout(delay, callback)
      return this
    }

    override _read(): void {
      const { stream } = this
      if (this.#hasRead) host.nextTick(() => stream.resume())
      else stream.on('data', (chunk) => this.push(chunk) || stream.pause())
      this.#hasRead = true
    }
  }
}
