import { fromLatin1, toLatin1 } from '../../shared/sockets/packets.ts'
import type { Done } from '../../shared/sockets/socket-options.ts'
import { createCodedError, createInvalidArgTypeError } from '../../shared/system-error.ts'
import { nextTick } from '../loop/jobs.ts'
import { Socket } from '../sockets/socket.ts'
import { formatHeaderLines, type HeaderValue, OutgoingHeaders } from './outgoing-headers.ts'

const highWaterMark = 65_536

interface QueuedWrite {
  /** In Latin-1. */
  data: string
  readonly callback: Done | undefined
}

/** `http.OutgoingMessage`. */
export abstract class OutgoingMessage extends OutgoingHeaders {
  socket: Socket | null = null
  writable = true
  finished = false
  writableFinished = false
  writableNeedDrain = false
  destroyed = false
  closed = false
  shouldKeepAlive = true
  chunkedEncoding = false
  strictContentLength = false
  errored: Error | null = null
  /** Called when the message finishes, before any `finish` listener. */
  _finished: (() => void) | null = null
  protected _hasBody = true
  /** Writes queued until a socket is assigned. */
  #queuedWrites: QueuedWrite[] = []
  #addsFraming = true
  #writtenBytes = 0
  #queuedBytes = 0
  #isHeadSent = false
  #trailers = ''
  /** The body length, if the whole body was passed to `end()` before the head was built. */
  #length: number | null = null

  abstract _implicitHeader(): void

  get connection(): Socket | null {
    return this.socket
  }

  set connection(socket: Socket | null) {
    this.socket = socket
  }

  // Accessors keep the next two out of the copies of `expose`, and so out of the deep hashes that
  // saved inline failures hold.

  /** http-proxy-agent replaces the head in the first of these. */
  get outputData(): QueuedWrite[] {
    return this.#queuedWrites
  }

  /** If false, neither Content-Length nor Transfer-Encoding is added. */
  get useChunkedEncodingByDefault(): boolean {
    return this.#addsFraming
  }

  set useChunkedEncodingByDefault(addsFraming: boolean) {
    this.#addsFraming = addsFraming
  }

  get writableHighWaterMark(): number {
    return this.socket?.writableHighWaterMark ?? highWaterMark
  }

  get writableEnded(): boolean {
    return this.finished
  }

  get writableLength(): number {
    return this.socket?.writableLength ?? this.#queuedBytes
  }

  addTrailers(trailers: Record<string, HeaderValue> | [string, HeaderValue][]): void {
    this.#trailers = (Array.isArray(trailers) ? trailers : Object.entries(trailers))
      .map(([name, value]) => formatHeaderLines(name, value))
      .join('')
  }

  setTimeout(delay: number, callback?: () => void): this {
    if (callback) this.on('timeout', callback)
    return this._withSocket((socket) => socket.setTimeout(delay))
  }

  flushHeaders(): void {
    this.#send('', false)
  }

  // Writes within one event are already sent together.
  cork(): void {}
  uncork(): void {}

  write(chunk: unknown, encoding?: unknown, callback?: unknown): boolean {
    if (chunk === null)
      throw createCodedError(
        'ERR_STREAM_NULL_VALUES',
        'May not write null values to stream',
        TypeError,
      )
    const bytes = encodeChunk(chunk, encoding)
    const done = asCallback(encoding) ?? asCallback(callback)
    if (!this.finished && !this.destroyed) return this.#send(bytes, false, done)
    const error = this.finished
      ? createCodedError('ERR_STREAM_WRITE_AFTER_END', 'write after end')
      : createCodedError('ERR_STREAM_DESTROYED', 'Cannot call write after a stream was destroyed')
    if (done) nextTick(done, error)
    if (!this.destroyed) nextTick(() => this.emit('error', error))
    return false
  }

  end(chunk?: unknown, encoding?: unknown, callback?: unknown): this {
    const done = asCallback(chunk) ?? asCallback(encoding) ?? asCallback(callback)
    const bytes = chunk && chunk !== done ? encodeChunk(chunk, encoding) : ''
    if (this.finished && bytes !== '') this.write(chunk, done)
    else if (this.writableFinished)
      done?.(
        createCodedError(
          'ERR_STREAM_ALREADY_FINISHED',
          'Cannot call end after a stream was finished',
        ),
      )
    else if (done) this.once('finish', done)
    if (this.finished) return this
    if (!this._header) this.#length = bytes.length
    this.#send(bytes, true, (error) => {
      if (error) return
      this.writableFinished = true
      this._finished?.()
      this.emit('finish')
    })
    this.finished = true
    return this
  }

  destroy(error?: Error): this {
    if (this.destroyed) return this
    this.destroyed = true
    this.errored = error ?? null
    return this._withSocket((socket) => socket.destroy(error))
  }

  assignSocket(socket: Socket): void {
    this.socket = socket
    socket._httpMessage = this
    this.emit('socket', socket)
    const queuedWrites = this.#queuedWrites
    if (queuedWrites.length === 0) return
    this.#queuedWrites = []
    for (const { data, callback } of queuedWrites) this._writeRaw(data, callback)
    if (this.writableNeedDrain && !socket.writableNeedDrain) this._drained()
  }

  /** Called when the socket can take more data. Emits `drain` if a write has returned false. */
  _drained(): void {
    if (!this.writableNeedDrain || this.finished) return
    this.writableNeedDrain = false
    this.emit('drain')
  }

  protected _withSocket(use: (socket: Socket) => void): this {
    if (this.socket === null) this.once('socket', use)
    else use(this.socket)
    return this
  }

  /**
   * Builds the start line and headers, and stores them in `_header`.
   * @param keepAlive the header lines to add for a persistent connection
   */
  protected _makeHead(firstLine: string, date: string, keepAlive: string): void {
    let head = firstLine + this._formatHeaders() + date
    const connection = this._find('connection')
    const coding = this._find('transfer-encoding')
    this.chunkedEncoding = coding !== undefined && /chunked/i.test(`${coding.value}`)
    if (connection !== undefined) this.shouldKeepAlive = !/close/i.test(`${connection.value}`)
    else if (this._needsDefault('connection'))
      head += this.shouldKeepAlive ? keepAlive : 'Connection: close\r\n'
    const needsFraming = this._hasBody && this.#addsFraming
    if (needsFraming && coding === undefined && this._find('content-length') === undefined)
      head += this.#chooseFraming()
    this._header = `${head}\r\n`
  }

  protected _writeRaw(bytes: string, done?: Done): boolean {
    const { socket } = this
    if (socket !== null && this.#queuedWrites.length === 0) {
      if (!socket.writable) return false
      return isStub(socket)
        ? socket.write(fromLatin1(bytes), undefined, done)
        : Socket.send(socket, bytes, done)
    }
    this.#queuedWrites.push({ data: bytes, callback: done })
    this.#queuedBytes += bytes.length
    return this.#queuedBytes < highWaterMark
  }

  #chooseFraming(): string {
    if (
      this.#length !== null &&
      this._needsDefault('content-length') &&
      this._find('trailer') === undefined
    )
      return `Content-Length: ${this.#length}\r\n`
    this.chunkedEncoding = this._needsDefault('transfer-encoding')
    this.shouldKeepAlive &&= this.chunkedEncoding
    return this.chunkedEncoding ? 'Transfer-Encoding: chunked\r\n' : ''
  }

  #requireLength(length: number, isLast: boolean): void {
    const declaredLength = Number(this.getHeader('content-length') ?? length)
    if (length > declaredLength || (isLast && length < declaredLength))
      throw createCodedError(
        'ERR_HTTP_CONTENT_LENGTH_MISMATCH',
        `Expected a body of ${declaredLength} bytes, as its header says, got ${length}.`,
      )
    this.#writtenBytes = length
  }

  #send(body: string, isLast: boolean, done?: Done): boolean {
    if (this.strictContentLength && this._hasBody)
      this.#requireLength(this.#writtenBytes + body.length, isLast)
    if (!this._header) this._implicitHeader()
    let text = this.#isHeadSent ? '' : (this._header ?? '')
    this.#isHeadSent = true
    if (text !== '' && this.socket !== null && isStub(this.socket)) {
      this._writeRaw(text)
      text = ''
    }
    if (this._hasBody && body !== '')
      text += this.chunkedEncoding ? `${body.length.toString(16)}\r\n${body}\r\n` : body
    if (this._hasBody && isLast && this.chunkedEncoding) text += `0\r\n${this.#trailers}\r\n`
    const canWriteMore = this._writeRaw(text, done)
    this.writableNeedDrain ||= !canWriteMore
    return canWriteMore
  }
}

export function closeMessage(message: OutgoingMessage): void {
  if (message.closed) return
  message.closed = true
  message.destroyed = true
  message.emit('close')
}

/**
 * Whether a socket is a plain object instead of a stream. The one in which serverless-http collects
 * a response ignores the encoding of a write, and decodes the write that has the head as UTF-8. Such
 * a socket therefore gets buffers, and the head apart from the body.
 */
function isStub(socket: Socket): boolean {
  return socket._write === undefined
}

function asCallback(value: unknown): Done | undefined {
  return typeof value === 'function' ? (value as Done) : undefined
}

function encodeChunk(chunk: unknown, encoding: unknown): string {
  if (typeof chunk !== 'string' && !(chunk instanceof Uint8Array))
    throw createInvalidArgTypeError('chunk', 'string', chunk)
  return toLatin1(chunk, typeof encoding === 'string' ? (encoding as BufferEncoding) : 'utf8')
}
