// What the streams of clients and servers share. The order of their events follows Node.js, because
// gRPC derives the status of a call from it.

import type { AsyncResource } from 'node:async_hooks'
import type { EventEmitter } from 'node:events'
import type { Duplex } from 'node:stream'
import { errorCodes, type Field, formatErrorCode } from '../../../simulator/trace/wire/http2.ts'
import { fromLatin1, toLatin1 } from '../sockets/packets.ts'
import type { Done } from '../sockets/socket-options.ts'
import type { Connection } from './connection.ts'
import { createHttp2Error } from './errors.ts'
import { copyHeaders, type Headers, toFields, toHeaders } from './headers.ts'
import type { Http2Host } from './host.ts'
import { IdleTimer } from './idle-timer.ts'
import type { StreamState } from './stream-state.ts'

export type Chunk = { readonly chunk: string | Buffer; readonly encoding: BufferEncoding }

/** What a stream needs of its session. */
export interface StreamOwner {
  /** The object that users see. */
  readonly api: EventEmitter
  readonly isServer: boolean
  /** The code with which the session has ended, or 0. */
  readonly errorCode: number
  noteActivity(): void
  removeStream(stream: Stream): void
}

/** The streams that were destroyed before the peer had ended its body. */
export const incompleteStreams = new WeakSet<object>()

/** The state behind an `Http2Stream`. */
export class Stream {
  /** The object that users see. */
  readonly api: Duplex
  readonly owner: StreamOwner
  readonly idleTimer: IdleTimer
  /** Both are `undefined` until the session is connected. */
  connection: Connection | undefined
  state: StreamState | undefined
  sentHeaders: Headers | undefined
  sentTrailers: Headers | undefined
  /** `wanted` from the event `wantTrailers` until they are sent. */
  trailers: 'none' | 'later' | 'wanted' = 'none'
  resetCode: number = errorCodes.none
  isClosed = false
  isAborted = false
  private readonly host: Http2Host
  /** Its events have the `AsyncLocalStorage` values of the code that created it. */
  private readonly scope: AsyncResource
  private hasReceivedHeaders = false
  private hasRead = false

  constructor(host: Http2Host, owner: StreamOwner, api: Duplex) {
    this.host = host
    this.owner = owner
    this.api = api
    this.idleTimer = new IdleTimer(host, api, {
      isWriteAdvancing: () => this.isWriting && this.connection!.takeProgress(),
      noteActivity: () => this.noteActivity(),
    })
    this.scope = new host.AsyncResource('Http2Stream')
    this.setReadingAhead(false)
    api.cork()
    api.on('pause', () => {
      if (this.state) this.state.isReading = false
    })
  }

  get isWriting(): boolean {
    return Boolean(this.state?.write)
  }

  /** Whether both sides have ended it without an error. Its data may still be unread. */
  get isComplete(): boolean {
    return (
      this.isClosed && this.resetCode === errorCodes.none && this.state?.hasReceivedEnd === true
    )
  }

  /** @param onHeaders Receives the first headers, those of the request or response. */
  attach(
    connection: Connection,
    state: StreamState,
    onHeaders: (fields: readonly Field[], flags: number) => void,
  ): void {
    const { api, host, scope } = this
    this.connection = connection
    this.state = state
    state.listener = {
      onHeaders: (fields, flags) =>
        scope.runInAsyncScope(() => {
          const isFirst = !this.hasReceivedHeaders
          this.hasReceivedHeaders = true
          if (isFirst) onHeaders(fields, flags)
          else host.nextTick(() => api.emit('trailers', toHeaders(fields), flags, fields.flat()))
        }),
      onData: (bytes) => scope.runInAsyncScope(() => this.receiveData(bytes)),
      onEnd: () => scope.runInAsyncScope(() => this.receiveEnd()),
      onClose: (code) => scope.runInAsyncScope(() => this.receiveClose(code)),
    }
    api.uncork()
    api.emit('ready')
  }

  runInScope(callback: () => void): void {
    this.scope.runInAsyncScope(callback)
  }

  requireOpen(): void {
    if (this.api.destroyed || this.isClosed) throw createHttp2Error('INVALID_STREAM')
  }

  read(): void {
    if (this.api.destroyed) {
      this.api.push(null)
      return
    }
    if (!this.hasRead) this.setReadingAhead(true)
    this.hasRead = true
    this.whenReady((connection, state) => connection.resume(state))
  }

  write(chunks: readonly Chunk[], done: Done): void {
    const bytes = chunks.map(({ chunk, encoding }) => toLatin1(chunk, encoding)).join('')
    this.whenReady((connection, state) => {
      this.noteActivity()
      connection.write(state, bytes, (error?: Error | null) => {
        this.noteActivity()
        done(error)
      })
    })
  }

  finish(done: Done): void {
    this.whenReady((connection, state) => {
      if (this.trailers !== 'none') this.host.nextTick(() => this.requestTrailers())
      else connection.end(state)
      this.api.once('finish', () => this.destroyIfDone())
      done()
    })
  }

  sendTrailers(given?: Headers): void {
    this.requireOpen()
    if (this.sentTrailers) throw createHttp2Error('TRAILERS_ALREADY_SENT')
    if (this.trailers !== 'wanted') throw createHttp2Error('TRAILERS_NOT_READY')
    const headers = copyHeaders(given)
    const fields = toFields(headers, 'trailers')
    this.sentTrailers = headers
    this.trailers = 'none'
    this.connection!.sendTrailers(this.state!, fields)
    this.destroyIfDone()
  }

  close(code: number): void {
    if (this.isClosed) return
    const { api } = this
    const isFinishing = api.writableEnded && !api.writableFinished
    // The reset comes first, so that the peer does not take an aborted body for a complete one.
    if (isFinishing && code === errorCodes.none) api.once('finish', () => this.reset(code))
    else this.reset(code)
    this.markClosed(code)
  }

  /** Returns the error that the stream emits, if any. */
  destroy(error: Error | null): Error | null {
    const { owner, state } = this
    let code = this.isClosed ? this.resetCode : owner.errorCode
    if (error !== null)
      code =
        owner.errorCode || (error.name === 'AbortError' ? errorCodes.cancel : errorCodes.internal)
    if (!this.isClosed) this.markClosed(code)
    if (!Reflect.get(this.api, '_readableState').ended) incompleteStreams.add(this.api)
    this.api.push(null)
    const isFailure = code !== errorCodes.none && code !== errorCodes.cancel
    const result =
      error ?? (isFailure ? createHttp2Error('STREAM_ERROR', formatErrorCode(code)) : null)
    const finishWrite: Done | undefined = state?.write?.done
    if (state !== undefined) {
      if (!state.isResetting) this.reset(this.resetCode)
      state.write = state.listener = null
    }
    owner.removeStream(this)
    finishWrite?.(result)
    return result
  }

  /** Node.js reads nothing before the user does, which is how it knows that a body is ignored. */
  private setReadingAhead(isAllowed: boolean): void {
    Reflect.get(this.api, '_readableState').readingMore = !isAllowed
  }

  private whenReady(proceed: (connection: Connection, state: StreamState) => void): void {
    if (this.state) proceed(this.connection!, this.state)
    else this.api.once('ready', () => this.whenReady(proceed))
  }

  private noteActivity(): void {
    this.idleTimer.refresh()
    this.owner.noteActivity()
  }

  private requestTrailers(): void {
    if (this.api.destroyed || this.isClosed || this.state!.hasSentEnd) return
    this.trailers = 'wanted'
    if (!this.api.emit('wantTrailers')) this.sendTrailers()
  }

  private reset(code: number): void {
    if (this.state === undefined) this.api.push(null)
    this.whenReady((connection, state) => connection.reset(state, code))
  }

  private markClosed(code: number): void {
    const { api } = this
    this.isClosed = true
    this.resetCode = code
    this.idleTimer.set(0)
    if (api.writableEnded) return
    this.isAborted = true
    api.emit('aborted')
    api.end()
  }

  private receiveData(bytes: string): boolean {
    this.noteActivity()
    return this.api.push(fromLatin1(bytes))
  }

  private receiveEnd(): void {
    const { api } = this
    if (api.readableEnded) this.destroyIfDone()
    else api.once('end', () => this.destroyIfDone())
    api.push(null)
    // Emits `end` even if nobody is reading.
    api.read(0)
  }

  private receiveClose(code: number): void {
    const { api } = this
    if (!this.isClosed) this.markClosed(code)
    if (!api.readable || code !== errorCodes.none) {
      api.destroy()
      return
    }
    // After a reset, a pending write can never finish.
    api.once('end', () => (this.isWriting ? api.destroy() : this.destroyIfDone()))
    api.push(null)
    if (this.isBodyIgnored()) api.resume()
    else api.read(0)
  }

  private isBodyIgnored(): boolean {
    return this.owner.isServer && !this.hasRead && this.api.readableFlowing === null
  }

  /** A server that has responded without reading the request tells the client to stop. */
  private destroyIfDone(): void {
    const { api } = this
    if (!api.writableFinished) return
    if (!api.readable && this.isClosed) api.destroy()
    else if (this.sentHeaders && this.trailers === 'none' && this.isBodyIgnored())
      this.host.setImmediate(() => this.close(errorCodes.none))
  }
}
