// Formats the TCP data of simulated Node.js programs as HTTP, gRPC, WebSocket, PostgreSQL or Redis
// messages. Each packet is read by itself, so a part of a message that was split shows as plain text.

import { shorten } from '../data/format.ts'
import { openPortsAtRefusal, type Packet, type TcpData } from '../node/packet.ts'
import {
  decodeUtf8,
  describeBytes,
  escapeBytes,
  hasBinaryBytes,
  quoteBinary,
} from './binary-text.ts'
import { readRedisValue } from './calls/redis-reader.ts'
import { formatHttp2 } from './http2-text.ts'
import {
  decodeContent,
  findBody,
  findRequestLine,
  findStatusLine,
  headEnd,
  lineEnd,
  readChunkHeader,
} from './wire/http.ts'
import { readUnsigned } from './wire/integers.ts'
import { listMessages } from './wire/postgres.ts'
import {
  controlFrameNames,
  isPlainMessage,
  readFrameHeader,
  readPayload,
} from './wire/web-socket.ts'

const utf8LengthMax = 4
const lastChunk = `0${headEnd}`

/** Summarizes TCP data in a few words: `PUT /next`, `200 OK`, or the start of other data. */
export function summarizeTcpData(data: TcpData | string): string {
  const bytes = typeof data === 'string' ? data : data.bytes
  const lengthMax = 24
  const startLine = findRequestLine(bytes) ?? findStatusLine(bytes)
  return shorten(
    startLine ?? formatTcpData(data, lengthMax).replace(/^WebSocket (message )?/, ''),
    lengthMax,
  )
}

/**
 * Formats TCP data as an HTTP message, WebSocket frames, Redis commands, or else quoted text.
 * @param data a packet's data, or only its bytes, one character each
 * @param style `bare` neither quotes SQL nor names a single WebSocket message
 * @param quote formats a body, or data of an unknown protocol
 */
export function formatTcpData(
  data: TcpData | string,
  lengthMax = 80,
  style?: 'bare',
  quote = (body: string) => quoteBytes(body, lengthMax),
): string {
  const { bytes, isHttp2 = false } = typeof data === 'string' ? { bytes: data } : data
  if (isHttp2) return formatHttp2(bytes, quote)
  if (bytes === lastChunk) return 'the end of a body'
  const startLine = findRequestLine(bytes) ?? findStatusLine(bytes)
  if (startLine === undefined)
    return (
      formatFrames(bytes, quote, style) ??
      formatRedisValues(bytes, lengthMax) ??
      formatPostgresMessages(bytes, lengthMax, style === 'bare' ? '' : '`') ??
      quote(readStreamEvent(bytes) ?? bytes)
    )
  const headLength = bytes.indexOf(headEnd)
  const body = headLength < 0 ? '' : bytes.slice(headLength + headEnd.length)
  const fields = bytes.slice(0, headLength)
  const isChunked = typeof findBody(fields) === 'string'
  const content = decodeContent(fields, isChunked ? joinChunks(body) : body)
  const head = shorten(startLine, lengthMax)
  return content === '' ? head : `${head} ${quote(content)}`
}

/** Says why a node refused a SYN; `null` if it did not. */
export function formatRefusal(packet: Packet | null, node: string): string | null {
  const ports = packet && openPortsAtRefusal.get(packet)
  if (!ports || packet.type !== 'SYN') return null
  return `refused on port ${packet.port}; ${node} listens on ${ports.join(', ') || 'no port'}`
}

/** Quotes bytes, with escapes for those that cannot be printed. JSON needs no quotes. */
export function quoteBytes(bytes: string, lengthMax: number): string {
  if (hasBinaryBytes(bytes)) return quoteBinary(bytes, lengthMax)
  const isJson = /^[{[].*[}\]]$/s.test(bytes)
  const compact = isJson ? bytes.replace(/\n\s*/g, '') : bytes
  const text = escapeBytes(compact.slice(0, utf8LengthMax * (lengthMax + 1)))
  const isComplete = text.length <= lengthMax
  const shown = isComplete ? text : `${text.slice(0, lengthMax)}…`
  const quoted = isJson ? shown : `'${shown}'`
  return isComplete ? quoted : `${quoted} (${bytes.length} bytes)`
}

/** Returns the text of a server-sent event, if the bytes are one in a chunk of its own. */
function readStreamEvent(bytes: string): string | undefined {
  return /^[\da-f]+\r\n((?:data|event|id):.*?)\n\n\r\n(?:0\r\n\r\n)?$/is.exec(bytes)?.[1]
}

function joinChunks(body: string): string {
  let content = ''
  for (let rest = body; ;) {
    const chunk = readChunkHeader(rest)
    if (typeof chunk === 'string' || chunk.size === 0) return content
    const end = chunk.start + chunk.size
    content += rest.slice(chunk.start, end)
    rest = rest.slice(end + lineEnd.length)
  }
}

/** Returns `null` unless the bytes are a whole number of unfragmented frames. */
function formatFrames(
  bytes: string,
  quote: (data: string) => string,
  style?: 'bare',
): string | null {
  const frames: string[] = []
  for (let rest = bytes; rest !== '';) {
    const header = readFrameHeader(rest)
    if (!header?.isFinal || header.isExtended || header.length > rest.length) return null
    const payload = isPlainMessage(header) && quote(readPayload(rest, header))
    if (payload && style === 'bare' && header.length === bytes.length) return payload
    const text = payload ? `message ${payload}` : controlFrameNames[header.opcode]
    if (text === undefined) return null
    frames.push(text)
    rest = rest.slice(header.length)
  }
  return frames.length === 0 ? null : `WebSocket ${frames.join(', ')}`
}

/** Returns `null` unless the bytes are whole commands or replies of Redis's protocol. */
function formatRedisValues(bytes: string, lengthMax: number): string | null {
  const formatWord = (word: string) =>
    hasBinaryBytes(word) ? describeBytes(word) : decodeUtf8(word).replace(/\s+/g, ' ').trim()
  const texts: string[] = []
  for (let rest = bytes; rest !== '';) {
    const value = readRedisValue(rest)
    if (typeof value === 'string') return null
    texts.push(value.words.map(formatWord).join(' ') || (rest.startsWith('*0') ? '[]' : 'null'))
    rest = rest.slice(value.length)
  }
  return texts.length === 0 ? null : shorten(texts.join('; '), lengthMax)
}

/** Returns `null` unless the bytes are whole messages of PostgreSQL's protocol. */
function formatPostgresMessages(bytes: string, lengthMax: number, quote: string): string | null {
  if (readUnsigned(bytes, 0, 4) === bytes.length && bytes.startsWith('\0\x03\0', 4))
    return 'a login'
  const messages = [...listMessages(bytes)]
  if (messages.at(-1)?.end !== bytes.length) return null
  const texts = new Set<string>()
  for (const { type, body } of messages) {
    if (!/[1-3A-Za-z]/.test(type)) return null
    const parts = body.split('\0')
    const sql = type === 'Q' ? parts[0] : type === 'P' ? parts[1] : undefined
    const readField = (code: string) => parts.find((part) => part.startsWith(code))?.slice(1)
    const error = type === 'E' && readField('M')
    if (sql !== undefined) texts.add(quote + decodeUtf8(sql).replace(/\s+/g, ' ').trim() + quote)
    else if (type === 'C' && /^[A-Z]{2}[A-Z\d ]*$/.test(parts[0]!)) texts.add(parts[0]!)
    else if (error) texts.add(decodeUtf8(`${readField('S') ?? 'ERROR'} ${error}`))
    else if (type === 'K') texts.add('a session')
    else if (type === 'X') texts.add('a logout')
    else if (type === 'A') texts.add('a notification')
    else if (type === 't') texts.add('the types of its parameters')
    else if (type === 'B' && texts.size === 0) texts.add('a prepared statement')
  }
  return shorten([...texts].join(', ') || 'a PostgreSQL message', lengthMax)
}
