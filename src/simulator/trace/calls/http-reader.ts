import { type Body, findBody, headEnd, lineEnd, readChunkHeader } from '../wire/http.ts'
import { type Incomplete, incomplete } from '../wire/unread-bytes.ts'
import { controlFrameNames, opcodes, readFrameHeader, readPayload } from '../wire/web-socket.ts'
import type { CallOutcome, CallProtocol } from './call.ts'
import type { Frame, FrameReader, Side } from './frame.ts'
import { maskIds, namePayload } from './names.ts'

/** Reads HTTP/1, and WebSocket after an upgrade. A request or reply is recognized by its head. */
export class HttpReader implements FrameReader {
  protocol: CallProtocol = 'http'
  private readonly bodies: Record<Side, Body> = { client: 0, server: 0 }
  /** The methods of the requests that have no reply yet. */
  private readonly methods: string[] = []
  private isEngineIo = false

  read(bytes: string, side: Side): Frame | Incomplete | 'invalid' {
    if (this.protocol === 'tcp') return 'invalid'
    if (this.protocol === 'websocket') return readWebSocketFrame(bytes, this.isEngineIo)
    const body = this.bodies[side]
    if (typeof body === 'string') return this.readChunk(bytes, side)
    if (body > 0) {
      const length = Math.min(body, bytes.length)
      this.bodies[side] = body - length
      return { role: 'continuation', length }
    }
    const end = bytes.indexOf(headEnd)
    if (end < 0) return incomplete(headEnd)
    const head = bytes.slice(0, end + headEnd.length)
    return side === 'client' ? this.readRequest(head) : this.readResponse(head)
  }

  /** A stream of events, and a body that ends with its connection, may end anywhere. */
  isUnfinished(side: Side): boolean {
    const body = this.bodies[side]
    return this.protocol === 'http' && body !== 0 && body !== 'events' && body !== Infinity
  }

  private readRequest(head: string): Frame | 'invalid' {
    const [, method, path] = /^([A-Z-]+) ([^\s?]+)\S* HTTP\/1/.exec(head) ?? []
    if (method === undefined) return 'invalid'
    this.methods.push(method)
    this.isEngineIo = /[?&]EIO=/.test(head)
    this.bodies.client = findBody(head) ?? 0
    const isHandshake = /^upgrade:/im.test(head)
    const name = `${method} ${maskIds(path!)}`
    const hasBody = this.bodies.client !== 0
    return {
      role: 'request',
      length: head.length,
      name,
      variant: `${isHandshake}`,
      isHandshake,
      hasBody,
    }
  }

  private readResponse(head: string): Frame | 'invalid' {
    const { length } = head
    const status = Number(/^HTTP\/1\.[01] (\d{3})/.exec(head)?.[1])
    if (Number.isNaN(status)) return 'invalid'
    if (status === 101) this.protocol = /^upgrade: *websocket/im.test(head) ? 'websocket' : 'tcp'
    else if (status < 200) return { role: 'continuation', length }
    const hasBody = this.methods.shift() !== 'HEAD' && status !== 204 && status !== 304
    this.bodies.server = hasBody ? (findBody(head) ?? Infinity) : 0
    const outcome: CallOutcome = status >= 400 ? 'error' : status === 204 ? 'empty' : 'ok'
    return { role: 'reply', length, outcome }
  }

  private readChunk(bytes: string, side: Side): Frame | Incomplete | 'invalid' {
    const header = readChunkHeader(bytes)
    if (header === 'invalid') return header
    if (header === 'incomplete') return incomplete(lineEnd)
    const { start, size } = header
    const sizeEnd = start - lineEnd.length
    // Trailers may follow the last chunk.
    const end = size === 0 ? bytes.indexOf(headEnd) : sizeEnd + size
    const length = end + headEnd.length
    if (end < 0) return incomplete(headEnd)
    if (length > bytes.length) return incomplete(length)
    if (size === 0) this.bodies[side] = 0
    return this.bodies[side] === 'events'
      ? { role: 'message', length, name: namePayload('event', bytes.slice(sizeEnd, length)) }
      : { role: 'continuation', length }
  }
}

/** Engine.IO, the transport of Socket.IO, sends its pings as messages. */
const engineIoPing = '2'

/** A message is named by this many of its first bytes. */
const namedLengthMax = 256

function readWebSocketFrame(bytes: string, isEngineIo: boolean): Frame | Incomplete {
  const header = readFrameHeader(bytes)
  if (header === null) return incomplete(bytes.length + 1)
  const { opcode, length } = header
  if (length > bytes.length) return incomplete(length)
  if (opcode === opcodes.continuation) return { role: 'continuation', length }
  const payload = readPayload(bytes, header, namedLengthMax)
  const text = isEngineIo && payload === engineIoPing ? 'ping' : payload
  const name = controlFrameNames[opcode] ?? namePayload('message', text)
  // Many protocols start a message with a code for its type.
  return { role: 'message', length, name, variant: payload.slice(0, 1) }
}
