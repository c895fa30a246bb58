import { STATUS_CODES, validateHeaderName, validateHeaderValue } from 'node:http'
import { createCodedError } from '../../shared/system-error.ts'
import { createDate, now } from '../builtins/clocks.ts'
import type { Socket } from '../sockets/socket.ts'
import type { IncomingMessage } from './incoming-message.ts'
import { formatHeaderLines, type HeadersInput, type HeaderValue } from './outgoing-headers.ts'
import { OutgoingMessage } from './outgoing-message.ts'
import { hasNoBody } from './parser.ts'

let cachedDate = { second: 0, line: '' }

function formatDateHeader(): string {
  const second = Math.floor(now() / 1_000)
  if (second !== cachedDate.second)
    cachedDate = { second, line: `Date: ${createDate(second * 1_000).toUTCString()}\r\n` }
  return cachedDate.line
}

const createStatusError = (status: number) =>
  createCodedError('ERR_HTTP_INVALID_STATUS_CODE', `Invalid status code: ${status}`, RangeError)

/** `http.ServerResponse`. */
export class ServerResponse extends OutgoingMessage {
  req: IncomingMessage
  statusCode = 200
  statusMessage: string | undefined
  sendDate = true
  maxRequestsOnConnectionReached = false
  _maxRequestsPerSocket = 0
  _keepAliveTimeout = 0

  constructor(request: IncomingMessage) {
    super()
    this.req = request
    // HTTP/1.0 has no chunks.
    this.useChunkedEncodingByDefault = request.httpVersionMinor !== 0
  }

  _implicitHeader(): void {
    this.writeHead(this.statusCode)
  }

  writeHead(statusCode: number, reason?: string | HeadersInput, headers?: HeadersInput): this {
    this._requireUnsent('write')
    const status = statusCode | 0
    if (status < 100 || status > 999) throw createStatusError(statusCode)
    this.statusCode = status
    this.statusMessage =
      typeof reason === 'string' ? reason : this.statusMessage || STATUS_CODES[status] || 'unknown'
    if (this.statusMessage !== STATUS_CODES[status] && /[^\t -~\x80-\xff]/.test(this.statusMessage))
      throw createCodedError('ERR_INVALID_CHAR', 'Invalid character in statusMessage', TypeError)
    const extraHeaders = headers ?? reason
    if (extraHeaders && typeof extraHeaders === 'object') this._applyHeaders(extraHeaders)
    this._hasBody = this.req.method !== 'HEAD' && !hasNoBody(status)
    if (
      this.useChunkedEncodingByDefault
        ? hasNoBody(status) && this.hasHeader('transfer-encoding')
        : !this.hasHeader('content-length')
    )
      this.shouldKeepAlive = false
    this._makeHead(
      `HTTP/1.1 ${status} ${this.statusMessage}\r\n`,
      this.sendDate && this._needsDefault('date') ? formatDateHeader() : '',
      this.#formatKeepAliveHeaders(),
    )
    return this
  }

  detachSocket(socket: Socket): void {
    socket._httpMessage = null
    this.socket = null
  }

  writeInformation(status: number, headers?: HeadersInput | null, done?: () => void): void {
    this._requireUnsent('write')
    if (!Number.isInteger(status) || status < 100 || status > 199)
      throw createCodedError(
        'ERR_OUT_OF_RANGE',
        `The value of "statusCode" is out of range. It must be >= 100 && <= 199. Received ${status}`,
        RangeError,
      )
    if (status === 101) throw createStatusError(status)
    const flat = (Array.isArray(headers) ? headers : Object.entries(headers ?? {})).flat()
    let head = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'unknown'}\r\n`
    for (let index = 0; index < flat.length; index += 2) {
      validateHeaderName(flat[index])
      validateHeaderValue(flat[index], flat[index + 1])
      head += `${flat[index]}: ${flat[index + 1]}\r\n`
    }
    this._writeRaw(`${head}\r\n`, done)
  }

  writeContinue(done?: () => void): void {
    this._writeRaw('HTTP/1.1 100 Continue\r\n\r\n', done)
  }

  writeProcessing(done?: () => void): void {
    this._writeRaw('HTTP/1.1 102 Processing\r\n\r\n', done)
  }

  writeEarlyHints({ link = [], ...others }: Record<string, HeaderValue>, done?: () => void): void {
    const Link = [link].flat().join(', ')
    const lines = Object.entries({ Link, ...others }).map(([name, value]) =>
      formatHeaderLines(name, value),
    )
    if (Link !== '') this._writeRaw(`HTTP/1.1 103 Early Hints\r\n${lines.join('')}\r\n`, done)
  }

  #formatKeepAliveHeaders(): string {
    if (this.maxRequestsOnConnectionReached) return 'Connection: close\r\n'
    if (!this._keepAliveTimeout || !this._needsDefault('keep-alive'))
      return 'Connection: keep-alive\r\n'
    const end = this._maxRequestsPerSocket > 0 ? `, max=${this._maxRequestsPerSocket}\r\n` : '\r\n'
    return `Connection: keep-alive\r\nKeep-Alive: timeout=${Math.floor(this._keepAliveTimeout / 1_000)}${end}`
  }
}
