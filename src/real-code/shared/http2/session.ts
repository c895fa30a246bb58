// The life cycle of a session, from its socket's connection to its graceful or abrupt end.

import type { EventEmitter } from 'node:events'
import type { Socket } from 'node:net'
import { errorCodes, frameFlags } from '../../../simulator/trace/wire/http2.ts'
import { writeUnsigned } from '../../../simulator/trace/wire/integers.ts'
import { fromLatin1 } from '../sockets/packets.ts'
import { createAbortError, createCodedError } from '../system-error.ts'
import { Connection } from './connection.ts'
import { createHttp2Error } from './errors.ts'
import { type Headers, toFields, toHeaders } from './headers.ts'
import type { Http2Host } from './host.ts'
import { IdleTimer } from './idle-timer.ts'
import type { Settings } from './settings.ts'
import type { Stream, StreamOwner } from './stream.ts'
import type { StreamOptions } from './stream-classes.ts'
import type { StreamState } from './stream-state.ts'

export type PingCallback = (error: Error | null, duration?: number, payload?: Buffer) => void

export type SettingsCallback = (error: null, settings: Settings, duration: number) => void

export interface SessionOptions {
  readonly settings?: Partial<Settings>
  readonly maxOutstandingPings?: number
  readonly peerMaxConcurrentStreams?: number
}

interface SessionSetup {
  readonly api: EventEmitter
  readonly socket: Socket
  readonly isServer: boolean
  readonly options: SessionOptions
  createStream(owner: StreamOwner): Stream
}

export const pingLength = 8

const defaultOutstandingPingsMax = 10

const defaultPeerStreamsMax = 100

const methodsWithoutBody = ['GET', 'HEAD', 'DELETE']

/** The state behind an `Http2Session`. */
export class Session implements StreamOwner {
  readonly api: EventEmitter
  readonly socket: Socket
  readonly isServer: boolean
  readonly idleTimer: IdleTimer
  /** For each SETTINGS frame without an acknowledgement, when it was sent, in ms. */
  readonly pendingSettings: { readonly at: number; readonly done?: SettingsCallback }[] = []
  /** `undefined` until the socket is connected. */
  connection: Connection | undefined
  receivedGoaway: { readonly code: number; readonly lastStreamId: number } | undefined
  /** Whether it takes no new streams, and ends after the last. */
  isClosed = false
  isDestroyed = false
  private readonly host: Http2Host
  private readonly setup: SessionSetup
  private readonly streams = new Set<Stream>()
  private readonly pings: { readonly at: number; readonly done: PingCallback }[] = []
  /** What was called before the socket was connected. */
  private readonly deferred: ((connection: Connection) => void)[] = []
  private destroyCode: number = errorCodes.none
  private pingCount = 0

  constructor(host: Http2Host, setup: SessionSetup) {
    const { api, socket } = setup
    this.host = host
    this.setup = setup
    this.api = api
    this.socket = socket
    this.isServer = setup.isServer
    this.idleTimer = new IdleTimer(host, api, {
      isWriteAdvancing: () =>
        [...this.streams].some(({ isWriting }) => isWriting) && this.connection!.takeProgress(),
      noteActivity: () => this.noteActivity(),
    })
    socket.on('error', (error) => this.handleSocketError(error))
    socket.on('close', () => this.handleSocketClose())
    if (socket.connecting) socket.once('connect', () => this.start())
    else this.start()
  }

  get errorCode(): number {
    return this.receivedGoaway?.code || this.destroyCode
  }

  noteActivity(): void {
    this.idleTimer.refresh()
  }

  removeStream(stream: Stream): void {
    this.streams.delete(stream)
    this.destroyIfDone()
  }

  whenConnected(proceed: (connection: Connection) => void): void {
    if (this.connection) proceed(this.connection)
    else this.deferred.push(proceed)
  }

  request(headers: Headers, { endStream, waitForTrailers, signal }: StreamOptions): Stream {
    const fields = toFields(headers, 'request')
    const isLast = endStream ?? methodsWithoutBody.includes(`${headers[':method']}`)
    const stream = this.createStream()
    const { api } = stream
    stream.sentHeaders = headers
    if (isLast) api.end()
    else if (waitForTrailers) stream.trailers = 'later'
    if (signal) destroyOnAbort(stream, signal)
    const open = (connection: Connection) => {
      if (this.isClosed) api.destroy(createHttp2Error('GOAWAY_SESSION'))
      if (api.destroyed) return
      this.noteActivity()
      stream.attach(connection, connection.request(fields, isLast), (response, flags) =>
        this.host.nextTick(() => api.emit('response', toHeaders(response), flags, response.flat())),
      )
    }
    if (this.isClosed || this.isDestroyed) {
      const error = createHttp2Error(this.isDestroyed ? 'INVALID_SESSION' : 'GOAWAY_SESSION')
      this.host.nextTick(() => api.destroy(error))
    } else if (this.connection) open(this.connection)
    else this.deferred.push((connection) => stream.runInScope(() => open(connection)))
    return stream
  }

  /** Returns whether the ping was sent. */
  ping(payload: string | undefined, done: PingCallback): boolean {
    const { maxOutstandingPings = defaultOutstandingPingsMax } = this.setup.options
    if (
      this.connection === undefined ||
      this.isClosed ||
      this.pings.length >= maxOutstandingPings
    ) {
      this.host.nextTick(() => done(createHttp2Error('PING_CANCEL')))
      return false
    }
    this.pings.push({ at: this.host.now(), done })
    this.connection.ping(payload ?? writeUnsigned(++this.pingCount, 4).padStart(pingLength, '\0'))
    return true
  }

  sendSettings(settings: Partial<Settings>, done?: SettingsCallback): void {
    this.whenConnected((connection) => {
      this.pendingSettings.push({ at: this.host.now(), ...(done && { done }) })
      connection.sendSettings(settings)
    })
  }

  close(): void {
    if (this.isClosed || this.isDestroyed) return
    this.isClosed = true
    this.whenConnected((connection) => connection.goaway(errorCodes.none, 0))
    this.destroyIfDone()
  }

  destroy(error?: Error, code: number = error ? errorCodes.internal : errorCodes.none): void {
    if (this.isDestroyed) return
    const { api, host, socket } = this
    this.isDestroyed = true
    this.destroyCode = code
    this.idleTimer.set(0)
    for (const stream of this.streams)
      stream.api.destroy(stream.state ? error : createCancelError(error))
    this.connection?.terminate(code)
    for (const { done } of this.pings.splice(0))
      host.setImmediate(() => done(createHttp2Error('PING_CANCEL')))
    const emitClose = () => {
      if (error) api.emit('error', error)
      api.emit('close')
    }
    if (socket.destroyed) host.nextTick(emitClose)
    else
      socket.once('close', emitClose).end(() => {
        // After a graceful close, the socket stays open until the peer has ended it too.
        if (!this.isClosed) host.setImmediate(() => socket.destroy(error))
      })
  }

  private createStream(): Stream {
    const stream = this.setup.createStream(this)
    this.streams.add(stream)
    return stream
  }

  private destroyIfDone(): void {
    if (this.isClosed && !this.isDestroyed && this.streams.size === 0)
      this.host.setImmediate(() => this.streams.size === 0 && this.destroy())
  }

  private start(): void {
    const { api, host, socket } = this
    if (!this.isDestroyed) {
      this.connection = new Connection(host, socket, this.isServer, {
        onStream: (state) => this.accept(state),
        onSettings: () => api.emit('remoteSettings', { ...this.connection!.remoteSettings }),
        onSettingsAck: () => this.handleSettingsAck(),
        onPing: (payload, isAck) => this.handlePing(fromLatin1(payload), isAck),
        onGoaway: (code, lastStreamId, data) => this.handleGoaway(code, lastStreamId, data),
        onActivity: () => this.noteActivity(),
        onError: (error) => this.destroy(error),
      })
      const { settings, peerMaxConcurrentStreams = defaultPeerStreamsMax } = this.setup.options
      this.connection.assumeStreamLimit(peerMaxConcurrentStreams)
      this.sendSettings({ ...settings })
      for (const proceed of this.deferred.splice(0)) proceed(this.connection)
    }
    host.nextTick(() => api.emit('connect', api, socket))
  }

  private accept(state: StreamState): void {
    const stream = this.createStream()
    stream.attach(this.connection!, state, (fields, flags) => {
      const headers = toHeaders(fields)
      const headRequest = headers[':method'] === 'HEAD'
      const endAfterHeaders = (flags & frameFlags.endStream) !== 0
      Object.assign(stream.api, { headRequest, endAfterHeaders })
      this.host.nextTick(() => this.api.emit('stream', stream.api, headers, flags, fields.flat()))
    })
  }

  private handleSettingsAck(): void {
    const settings = { ...this.connection!.localSettings }
    const sent = this.pendingSettings.shift()
    sent?.done?.(null, settings, this.host.now() - sent.at)
    this.api.emit('localSettings', settings)
  }

  private handlePing(payload: Buffer, isAck: boolean): void {
    if (!isAck) this.api.emit('ping', payload)
    const sent = isAck ? this.pings.shift() : undefined
    sent?.done(null, this.host.now() - sent.at, payload)
  }

  private handleGoaway(code: number, lastStreamId: number, data: string): void {
    this.receivedGoaway = { code, lastStreamId }
    this.api.emit('goaway', code, lastStreamId, data === '' ? undefined : fromLatin1(data))
    if (code === errorCodes.none) this.close()
    else this.destroy(createHttp2Error('SESSION_ERROR', code), errorCodes.none)
  }

  private handleSocketError(error: NodeJS.ErrnoException): void {
    // Node.js does not report a write that fails; the socket's closing ends the session.
    if (error.code === 'EPIPE') return
    // A peer that has announced its end may reset the connection.
    const isExpected = error.code === 'ECONNRESET' && this.receivedGoaway !== undefined
    if (isExpected) this.detachCompleteStreams()
    this.destroy(isExpected ? undefined : error)
  }

  /** After a graceful close, their unread data outlasts the connection. */
  private detachCompleteStreams(): void {
    for (const stream of this.streams) if (stream.isComplete) this.streams.delete(stream)
  }

  private handleSocketClose(): void {
    if (this.isDestroyed) return
    if (this.isClosed) this.detachCompleteStreams()
    for (const stream of this.streams) stream.close(errorCodes.cancel)
    this.isClosed = true
    const error = this.connection
      ? undefined
      : createCodedError('ERR_SOCKET_CLOSED', 'Socket is closed')
    this.destroy(error, errorCodes.none)
  }
}

/** Returns the error of a stream that was never opened. */
function createCancelError(cause: Error | undefined): Error {
  if (cause === undefined) return createHttp2Error('STREAM_CANCEL')
  const error = createHttp2Error('STREAM_CANCEL', ` (caused by: ${cause.message})`)
  return Object.assign(error, { cause })
}

function destroyOnAbort({ api }: Stream, signal: AbortSignal): void {
  const abort = () => api.destroy(createAbortError(signal))
  if (signal.aborted) abort()
  else {
    signal.addEventListener('abort', abort)
    api.once('close', () => signal.removeEventListener('abort', abort))
  }
}
