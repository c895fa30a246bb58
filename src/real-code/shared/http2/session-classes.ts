// The classes of the sessions that users see. They extend the host's `EventEmitter`.

import { captureRejectionSymbol, type EventEmitter } from 'node:events'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { errorCodes } from '../../../simulator/trace/wire/http2.ts'
import { toLatin1 } from '../sockets/packets.ts'
import { createHttp2Error } from './errors.ts'
import { copyHeaders, type Headers } from './headers.ts'
import { type Http2Host, refuseMethods } from './host.ts'
import {
  type PingCallback,
  pingLength,
  Session,
  type SessionOptions,
  type SettingsCallback,
} from './session.ts'
import type { Settings } from './settings.ts'
import { defineStreams, type StreamOptions } from './stream-classes.ts'

export interface SessionApi extends EventEmitter {
  close(): void
  destroy(): void
  setTimeout(delay: number, callback?: () => void): this
}

/** The pseudo-headers that a client's requests have by default. */
interface Origin {
  readonly scheme: string
  readonly authority: string
}

/** Only the session of a client has an origin. */
export type SessionClass = new (
  socket: Socket,
  options: SessionOptions,
  origin?: Origin,
) => SessionApi

export function defineSession(host: Http2Host): SessionClass {
  const createStream = defineStreams(host)

  class Http2Session extends host.EventEmitter {
    readonly #session: Session
    readonly #origin: Origin | undefined
    readonly #checkOwner = host.createOwnerCheck()

    constructor(socket: Socket, options: SessionOptions, origin?: Origin) {
      super()
      const isServer = origin === undefined
      this.#origin = origin
      this.#session = new Session(host, { api: this, socket, isServer, options, createStream })
    }

    get type(): number {
      return this.#session.isServer ? 0 : 1
    }

    get connecting(): boolean {
      return this.#session.connection === undefined
    }

    get closed(): boolean {
      return this.#session.isClosed
    }

    get destroyed(): boolean {
      return this.#session.isDestroyed
    }

    get socket(): Socket | undefined {
      return this.destroyed ? undefined : this.#session.socket
    }

    get encrypted(): boolean | undefined {
      return this.connecting ? undefined : 'encrypted' in this.#session.socket
    }

    get alpnProtocol(): string | undefined {
      if (this.connecting) return undefined
      return this.encrypted ? 'h2' : 'h2c'
    }

    get goawayCode(): number {
      return this.#session.receivedGoaway?.code ?? errorCodes.none
    }

    get goawayLastStreamID(): number {
      return this.#session.receivedGoaway?.lastStreamId ?? 0
    }

    get pendingSettingsAck(): boolean {
      return this.#session.pendingSettings.length > 0
    }

    get localSettings(): Partial<Settings> {
      return this.destroyed ? {} : { ...this.#session.connection?.localSettings }
    }

    get remoteSettings(): Partial<Settings> {
      return this.destroyed ? {} : { ...this.#session.connection?.remoteSettings }
    }

    get state(): object {
      const { connection } = this.#session
      if (connection === undefined || this.destroyed) return {}
      return describeConnection(connection)
    }

    request(given?: Headers, options: StreamOptions = {}): object {
      const session = this.destroyed ? this.#session : this.#use()
      const origin = this.#origin ?? host.refuse('a request by an HTTP/2 server')
      return session.request(completeHeaders(host, origin, given), options).api
    }

    ping(first: ArrayBufferView | PingCallback | undefined, second?: PingCallback): boolean {
      if (typeof first === 'function') return this.#use().ping(undefined, first)
      if (first && first.byteLength !== pingLength) throw createHttp2Error('PING_LENGTH')
      return this.#use().ping(first ? toLatin1(first) : undefined, second!)
    }

    settings(settings?: Partial<Settings>, callback?: SettingsCallback): void {
      this.#use().sendSettings({ ...settings }, callback)
    }

    setLocalWindowSize(size: number): void {
      this.#use().whenConnected((connection) => connection.growReceiveWindow(size))
    }

    goaway(code: number = errorCodes.none, lastStreamId = 0, data?: ArrayBufferView): void {
      const bytes = data && toLatin1(data)
      this.#use().whenConnected((connection) => connection.goaway(code, lastStreamId, bytes))
    }

    close(callback?: () => void): void {
      if (callback && !this.closed && !this.destroyed) this.once('close', callback)
      this.#session.close()
    }

    destroy(reason?: Error | number | null, code?: number): void {
      if (typeof reason !== 'number') this.#session.destroy(reason ?? undefined, code)
      else if (reason === errorCodes.none) this.#session.destroy()
      else this.#session.destroy(createHttp2Error('SESSION_ERROR', reason), reason)
    }

    setTimeout(delay: number, callback?: () => void): this {
      if (!this.destroyed) this.#session.idleTimer.set(delay, callback)
      return this
    }

    ref(): void {
      this.socket?.ref?.()
    }

    unref(): void {
      this.socket?.unref?.()
    }

    override [captureRejectionSymbol](error: Error, event: unknown, stream: Duplex): void {
      if (event === 'stream') stream.destroy(error)
      else this.destroy(error)
    }

    #use(): Session {
      if (this.destroyed) throw createHttp2Error('INVALID_SESSION')
      this.#checkOwner()
      return this.#session
    }
  }

  refuseMethods(host, Http2Session, ['altsvc', 'origin', 'setNextStreamID'])
  return Http2Session
}

function completeHeaders(host: Http2Host, { scheme, authority }: Origin, given?: Headers): Headers {
  const headers = copyHeaders(given)
  headers[':method'] ??= 'GET'
  if (headers[':method'] === 'CONNECT') host.refuse('the method CONNECT of HTTP/2')
  if (headers.host === undefined) headers[':authority'] ??= authority
  headers[':scheme'] ??= scheme
  headers[':path'] ??= '/'
  return headers
}

/** Returns a session's `state`. */
function describeConnection(connection: NonNullable<Session['connection']>): object {
  return {
    effectiveLocalWindowSize: connection.receiveWindow,
    localWindowSize: connection.receiveWindow,
    remoteWindowSize: connection.sendWindow,
    nextStreamID: connection.nextStreamId,
    lastProcStreamID: connection.lastPeerStreamId,
  }
}
