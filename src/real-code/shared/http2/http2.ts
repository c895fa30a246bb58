// `node:http2` on simulated sockets, for programs and inline nodes. Node's own implementation cannot
// be used, because it writes its frames from the real event loop.

import { captureRejectionSymbol, type EventEmitter } from 'node:events'
import type { Server, Socket } from 'node:net'
import { promisify } from 'node:util'
import {
  failResponse,
  INTERNAL_SERVER_ERROR,
  type PendingResponse,
} from '../http/rejected-request.ts'
import type { SocketOptions } from '../sockets/socket-options.ts'
import { connectSecurely } from '../sockets/tls.ts'
import { createHttp2Error } from './errors.ts'
import type { Headers } from './headers.ts'
import type { Http2Host } from './host.ts'
import { defineRequest, type RequestClass } from './server-request.ts'
import { defineResponse, type ResponseClass } from './server-response.ts'
import type { SessionOptions } from './session.ts'
import { defineSession, type SessionApi, type SessionClass } from './session-classes.ts'
import { defaultSettings, type Settings } from './settings.ts'
import type { ServerStreamApi } from './stream-classes.ts'

type Listener = (...args: unknown[]) => void

interface MessageClasses {
  readonly Http2ServerRequest: RequestClass
  readonly Http2ServerResponse: ResponseClass
}

type ServerOptions = SessionOptions & Partial<MessageClasses>

interface ClientOptions extends SessionOptions {
  createConnection?(authority: URL, options: object): Socket
}

export interface Http2Module extends MessageClasses {
  connect(authority: string | URL, ...rest: unknown[]): SessionApi
  createServer(...args: unknown[]): Server
  getDefaultSettings(): Settings
}

export function createHttp2(host: Http2Host): Http2Module {
  const Session = defineSession(host)
  const classes = {
    Http2ServerRequest: defineRequest(host),
    Http2ServerResponse: defineResponse(host),
  }
  const Http2Server = defineServer(host, Session)
  const http2: Http2Module = {
    ...classes,
    connect(authority, ...rest) {
      const [options, listener] = parseArguments<ClientOptions>(rest)
      const session = connect(host, Session, authority, options)
      return listener ? session.once('connect', listener) : session
    },
    createServer(...args) {
      const [options, listener] = parseArguments<ServerOptions>(args)
      const server = new Http2Server({ ...classes, ...options })
      return listener ? server.on('request', listener) : server
    },
    getDefaultSettings: () => ({ ...defaultSettings }),
  }
  definePromiseForm(http2, host.Promise)
  return http2
}

/** Makes `util.promisify(connect)` resolve with the session. */
export function definePromiseForm(
  http2: { connect(authority: string, options: never, listener: () => void): EventEmitter },
  PromiseClass: PromiseConstructor,
): void {
  const value = (authority: string, options: never) =>
    new PromiseClass((resolve, reject) => {
      const session = http2.connect(authority, options, () => resolve(session.off('error', reject)))
      session.once('error', reject)
    })
  Object.defineProperty(http2.connect, promisify.custom, { value })
}

function parseArguments<Options>([first, second]: unknown[]): [Options, Listener | undefined] {
  const [options, listener] = typeof first === 'function' ? [{}, first] : [first ?? {}, second]
  return [options as Options, listener as Listener | undefined]
}

/** As for `https`, a connection with TLS is a plain one that claims to be secure. */
function connect(
  host: Http2Host,
  Session: SessionClass,
  authority: string | URL,
  options: ClientOptions,
): SessionApi {
  const url = typeof authority === 'string' ? new URL(authority) : authority
  const scheme = url.protocol.slice(0, -1)
  const port = url.port || (scheme === 'http' ? '80' : '443')
  const hostname = url.hostname.replace(/^\[|\]$/g, '') || 'localhost'
  const address = { port, host: hostname, ...options } as SocketOptions
  let socket: Socket
  if (options.createConnection) socket = options.createConnection(url, options)
  else if (scheme === 'http') socket = host.connect(address)
  else if (scheme === 'https') socket = connectSecurely(host.connect, [address])
  else throw createHttp2Error('UNSUPPORTED_PROTOCOL', url.protocol)
  return new Session(socket, options, { scheme, authority: `${hostname}:${port}` })
}

function failStream(stream: ServerStreamApi, error: Error): void {
  if (stream.headersSent) stream.destroy(error)
  else {
    stream.respond({ ':status': INTERNAL_SERVER_ERROR }, {})
    stream.end()
  }
}

function defineServer(
  host: Http2Host,
  Session: SessionClass,
): new (
  options: SessionOptions & MessageClasses,
) => Server {
  return class Http2Server extends host.Server {
    timeout = 0
    #options: SessionOptions & MessageClasses
    readonly #sessions = new Set<SessionApi>()

    constructor(options: SessionOptions & MessageClasses) {
      super()
      this.#options = options
      this.on('connection', (socket) => this.#accept(socket))
    }

    setTimeout(delay: number, callback?: Listener): this {
      this.timeout = delay
      return callback ? this.on('timeout', callback) : this
    }

    updateSettings(settings: Partial<Settings>): void {
      this.#options = { ...this.#options, settings: { ...this.#options.settings, ...settings } }
    }

    override close(callback?: (error?: Error) => void): this {
      super.close(callback)
      for (const session of this.#sessions) session.close()
      return this
    }

    /** As in Node.js, this waits for the sessions without closing them. */
    override [Symbol.asyncDispose](): Promise<void> {
      return new host.Promise((resolve, reject) => {
        super.close((error) => (error ? reject(error) : resolve()))
      })
    }

    override [captureRejectionSymbol](error: Error, event: string, ...args: unknown[]): void {
      if (event === 'stream') failStream(args[0] as ServerStreamApi, error)
      else if (event === 'request') failResponse(args[1] as PendingResponse)
      else super[captureRejectionSymbol]!(error, event, ...args)
    }

    #accept(socket: Socket): void {
      const session = Object.assign(new Session(socket, this.#options), { server: this })
      this.#sessions.add(session)
      session.once('close', () => this.#sessions.delete(session))
      session.on('error', (error) => this.emit('sessionError', error, session))
      session.on('stream', (stream, headers, flags, rawHeaders) => {
        this.emit('stream', stream, headers, flags, rawHeaders)
        if (this.listenerCount('request') > 0) this.#emitRequest(stream, headers, rawHeaders)
      })
      if (this.timeout > 0)
        session.setTimeout(this.timeout, () => this.emit('timeout', session) || session.destroy())
      this.emit('session', session)
    }

    #emitRequest(stream: ServerStreamApi, headers: Headers, rawHeaders: string[]): void {
      if (headers.expect !== undefined) host.refuse('the header expect in HTTP/2')
      const { Http2ServerRequest, Http2ServerResponse } = this.#options
      const req = new Http2ServerRequest(stream, headers, undefined, rawHeaders)
      this.emit('request', req, Object.assign(new Http2ServerResponse(stream), { req }))
    }
  }
}
