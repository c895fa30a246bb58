import { METHODS } from 'node:http'
import { fromLatin1 } from '../../shared/sockets/packets.ts'
import { createStacklessError } from '../../shared/system-error.ts'
import { type HeaderFields, memoize, parseHeaderFields } from './header-fields.ts'

/** The start line and headers of a request or response. Immutable. */
export interface MessageHead {
  readonly kind: 'head'
  readonly version: string
  readonly method: string | null
  readonly url: string
  readonly status: number | null
  readonly reason: string | null
  readonly fields: HeaderFields
}

type ParserEvent =
  | MessageHead
  | { readonly kind: 'body'; readonly bytes: Buffer }
  | { readonly kind: 'end'; readonly rawTrailers: string[] }
  | { readonly kind: 'error'; readonly error: Error }

const requestLine = new RegExp(`^(${METHODS.join('|')}) +([^\\0- ]+) HTTP/(\\d\\.\\d)$`)
const statusLine = /^HTTP\/(\d\.\d) (\d{3}) ?(.*)$/

/**
 * Parses a message head. Returns an llhttp error code if it is invalid, or `null` if it is not
 * HTTP.
 */
const parseHead = memoize((text): MessageHead | string | null => {
  const end = text.includes('\r\n') ? text.indexOf('\r\n') : text.length
  const isResponse = text.startsWith('HTTP/')
  const line = (isResponse ? statusLine : requestLine).exec(text.slice(0, end))
  if (line === null) return null
  const fields = parseHeaderFields(text.slice(end + 2))
  if (typeof fields === 'string') return fields
  if (isResponse)
    return {
      kind: 'head',
      version: line[1]!,
      method: null,
      url: '',
      status: Number(line[2]),
      reason: line[3]!,
      fields,
    }
  if (fields.coding === 'other') return 'INVALID_TRANSFER_ENCODING'
  return {
    kind: 'head',
    version: line[3]!,
    method: line[1]!,
    url: line[2]!,
    status: null,
    reason: null,
    fields,
  }
})

export function isKeepAlive({ version, fields }: MessageHead): boolean {
  return version === '1.1' ? fields.connection !== 'close' : fields.connection === 'keep-alive'
}

export function hasNoBody(status: number): boolean {
  return status < 200 || status === 204 || status === 304
}

/**
 * An incremental HTTP/1.1 parser (RFC 9112). The caller pulls one event at a time, so it can stop
 * between any two.
 */
export class HttpParser {
  private buffered = ''
  /**
   * What the parser expects next. 'nothing' means that it stopped, after an error or an upgrade.
   */
  private state: 'head' | 'body' | 'chunk size' | 'chunk' | 'trailers' | 'nothing' = 'head'
  /** Bytes remaining in the body or the current chunk. */
  private remainingBytes = 0
  private readonly requestMethod: string | null
  private readonly maxHeadSize: number
  private readonly maxHeaderCount: number

  /**
   * @param requestMethod the method of the request whose response is parsed; `null` to parse
   *   requests
   */
  constructor(requestMethod: string | null, maxHeadSize = 16_384, maxHeaderCount = Infinity) {
    this.requestMethod = requestMethod
    this.maxHeadSize = maxHeadSize
    this.maxHeaderCount = maxHeaderCount
  }

  get isWithinMessage(): boolean {
    return this.state === 'head' ? this.buffered !== '' : this.state !== 'nothing'
  }

  /** @param bytes Latin-1 data, or `null` at end of stream */
  feed(bytes: string | null): void {
    if (bytes !== null) this.buffered += bytes
    else if (this.remainingBytes === Infinity) this.remainingBytes = this.buffered.length
  }

  /** Stops parsing and returns the unparsed bytes, for a protocol upgrade. */
  takeRemaining(): Buffer {
    this.state = 'nothing'
    return Buffer.from(this.buffered, 'latin1')
  }

  /** Returns the next event, or `null` if more input is needed. */
  next(): ParserEvent | null {
    const { state, remainingBytes } = this
    if (state === 'nothing') return null
    if (state === 'head') return this.buffered === '' ? null : this.readHead()
    if (state === 'chunk size') return this.readChunkSize()
    if (state === 'trailers') return this.readTrailers()
    if (remainingBytes > 0) {
      const bytes = fromLatin1(this.buffered.slice(0, remainingBytes))
      this.buffered = this.buffered.slice(bytes.length)
      this.remainingBytes -= bytes.length
      return bytes.length === 0 ? null : { kind: 'body', bytes }
    }
    if (state === 'body') return this.end([])
    if (this.buffered.length < 2) return null
    if (this.readUntil('\r\n') !== '') return this.fail('STRICT')
    this.state = 'chunk size'
    return this.next()
  }

  private readHead(): ParserEvent | null {
    const { requestMethod } = this
    if (this.buffered.charCodeAt(0) < 32) this.buffered = this.buffered.replace(/^[\r\n]+/, '')
    const text = this.readUntil('\r\n\r\n')
    if ((text ?? this.buffered).length > this.maxHeadSize) return this.fail('HEADER_OVERFLOW')
    if (text === null && this.mayBeginHead()) return null
    const head = text === null ? null : parseHead(text)
    if (typeof head === 'string') return this.fail(head)
    if (head === null || (head.status === null) !== (requestMethod === null))
      return this.fail(requestMethod === null ? 'INVALID_METHOD' : 'INVALID_CONSTANT')
    if (head.fields.raw.length > 2 * this.maxHeaderCount) return this.fail('HEADER_OVERFLOW')
    const { status, fields } = head
    const isEmpty = status !== null && (requestMethod === 'HEAD' || hasNoBody(status))
    const isChunked = !isEmpty && fields.coding === 'chunked'
    this.state = isChunked ? 'chunk size' : 'body'
    this.remainingBytes =
      isEmpty || isChunked ? 0 : (fields.length ?? (status === null ? 0 : Infinity))
    return head
  }

  /**
   * Checks the incomplete head, so that a peer that speaks another protocol is rejected
   * immediately.
   */
  private mayBeginHead(): boolean {
    const prefixes = this.requestMethod === null ? METHODS : ['HTTP/']
    return prefixes.some((prefix) => prefix.startsWith(this.buffered.slice(0, prefix.length)))
  }

  private readTrailers(): ParserEvent | null {
    const lines = this.readUntil(this.buffered.startsWith('\r\n') ? '\r\n' : '\r\n\r\n')
    if ((lines ?? this.buffered).length > this.maxHeadSize) return this.fail('HEADER_OVERFLOW')
    if (lines === null) return null
    const fields = parseHeaderFields(lines)
    return typeof fields === 'string' ? this.fail(fields) : this.end([...fields.raw])
  }

  private readChunkSize(): ParserEvent | null {
    const line = this.readUntil('\r\n')
    if (line === null) return null
    if (!/^[\da-f]+(;.*)?$/i.test(line)) return this.fail('INVALID_CHUNK_SIZE')
    this.remainingBytes = Number.parseInt(line, 16)
    this.state = this.remainingBytes === 0 ? 'trailers' : 'chunk'
    return this.next()
  }

  private readUntil(delimiter: string): string | null {
    const { buffered } = this
    const index = buffered.indexOf(delimiter)
    if (index < 0) return null
    this.buffered = buffered.slice(index + delimiter.length)
    return buffered.slice(0, index)
  }

  private end(rawTrailers: string[]): ParserEvent {
    this.state = 'head'
    return { kind: 'end', rawTrailers }
  }

  private fail(code: string): ParserEvent {
    this.state = 'nothing'
    return {
      kind: 'error',
      error: createStacklessError(
        `HPE_${code}`,
        `Parse Error: ${code.toLowerCase().replaceAll('_', ' ')}`,
      ),
    }
  }
}
