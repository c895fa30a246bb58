// The global `WebSocket` client (RFC 6455), over the simulated `http`. It offers no extensions.

import { createHash } from 'node:crypto'
import { UnreadBytes } from '../../../simulator/trace/wire/unread-bytes.ts'
import {
  type FrameHeader,
  opcodes,
  readFrameHeader,
} from '../../../simulator/trace/wire/web-socket.ts'
import { removeBrackets } from '../../shared/sockets/addresses.ts'
import { fromLatin1, toBuffer, toLatin1 } from '../../shared/sockets/packets.ts'
import { randomBytes } from '../crypto/random.ts'
import { currentProcess } from '../emulated-process.ts'
import { ClientRequest } from '../http/client-request.ts'
import { HttpsAgent } from '../http/https.ts'
import type { IncomingMessage } from '../http/incoming-message.ts'
import type { Socket } from '../sockets/socket.ts'
import { Blob, getBlobBytes } from './blob.ts'
import { CloseEvent, defineEventHandlers, ErrorEvent, MessageEvent } from './events.ts'

const states = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 }
const closeCodes = { noStatus: 1_005, abnormal: 1_006 }

/** The server proves that it speaks WebSocket by hashing the client's key with this (§1.3). */
const HANDSHAKE_GUID = '258EAFA5-E914-47DA-95CA-C5AB0DC85B11'

/** The delay of the TCP keep-alive that Node.js enables. */
const KEEP_ALIVE_MS = 60_000

interface Frame extends FrameHeader {
  readonly payload: Buffer
}

/** Encodes a final, masked frame (§5.2). */
function encodeFrame(opcode: number, payload: Buffer): Buffer {
  const { length } = payload
  const extraSize = length < 126 ? 0 : length < 65_536 ? 2 : 8
  const head = Buffer.alloc(2 + extraSize)
  head[0] = 0x80 | opcode
  head[1] = 0x80 | (extraSize === 0 ? length : extraSize === 2 ? 126 : 127)
  if (extraSize === 2) head.writeUInt16BE(length, 2)
  if (extraSize === 8) head.writeBigUInt64BE(BigInt(length), 2)
  const mask = randomBytes(4)
  return Buffer.concat([head, mask, payload.map((byte, index) => byte ^ mask[index % 4]!)])
}

/** Removes a server's frame, which has no mask, from the input. Returns `null` if it is incomplete. */
function takeFrame(unread: UnreadBytes): Frame | null {
  const header = readFrameHeader(unread.peek() ?? '')
  if (header === null) return null
  if (header.length <= unread.length)
    return { ...header, payload: fromLatin1(unread.take(header.length).slice(header.payloadStart)) }
  unread.waitFor(header.length)
  return null
}

export class WebSocket extends EventTarget {
  readonly url: string
  readonly extensions = ''
  protocol = ''
  readyState = states.CONNECTING
  binaryType = 'blob'
  readonly #request: ClientRequest
  #socket: Socket | null = null
  readonly #unread = new UnreadBytes()
  /** The frames of the message that is arriving. */
  readonly #fragments: Frame[] = []
  /** The payload of the server's close frame. */
  #closePayload: Buffer | null = null

  constructor(
    address: string | URL,
    options: string | string[] | { protocols?: string | string[]; headers?: object } = [],
  ) {
    super()
    if (!URL.canParse(String(address)) || !/^(ws|http)s?:/i.test(String(address)))
      throw new DOMException(`Expected a ws: or wss: URL, got ${address}`, 'SyntaxError')
    const url = new URL(String(address).replace(/^http/i, 'ws'))
    this.url = url.href
    const { protocols = [], headers = {} } =
      typeof options === 'string' || Array.isArray(options) ? { protocols: options } : options
    const key = randomBytes(16).toString('base64')
    this.#request = new ClientRequest({
      host: removeBrackets(url.hostname),
      port: url.port,
      path: url.pathname + url.search,
      agent: url.protocol === 'wss:' && new HttpsAgent(),
      headers: {
        ...headers,
        connection: 'upgrade',
        upgrade: 'websocket',
        'sec-websocket-key': key,
        'sec-websocket-version': '13',
        ...(protocols.length > 0 && { 'sec-websocket-protocol': [protocols].flat().join(', ') }),
      },
    })
    this.#request.setSocketKeepAlive(true, KEEP_ALIVE_MS)
    this.#request
      .on('upgrade', (response, socket, head) => this.#open(key, response, socket, head))
      .on('response', () => this.#fail())
      .on('error', () => this.#fail())
      .end()
  }

  get bufferedAmount(): number {
    return this.#socket?.writableLength ?? 0
  }

  send(data: unknown): void {
    if (this.readyState === states.CONNECTING)
      throw new DOMException('Sent before connected.', 'InvalidStateError')
    if (this.readyState !== states.OPEN) return
    if (data instanceof Blob) this.#write(opcodes.binary, getBlobBytes(data))
    else if (data instanceof ArrayBuffer) this.#write(opcodes.binary, Buffer.from(data))
    else if (ArrayBuffer.isView(data)) this.#write(opcodes.binary, toBuffer(data))
    else this.#write(opcodes.text, Buffer.from(String(data)))
  }

  close(code?: number, reason = ''): void {
    if (code !== undefined && code !== 1_000 && !(code >= 3_000 && code < 5_000))
      throw new DOMException('invalid code', 'InvalidAccessError')
    if (this.readyState >= states.CLOSING) return
    this.readyState = states.CLOSING
    const payload = code === undefined ? [] : [code >> 8, code & 0xff, ...Buffer.from(reason)]
    if (this.#socket === null) this.#request.destroy(new Error('Closed before it was established.'))
    else this.#write(opcodes.close, Buffer.from(payload))
  }

  #open(key: string, { headers }: IncomingMessage, socket: Socket, head: Buffer): void {
    this.#socket = socket.on('error', () => {}).on('close', () => this.#finish())
    const proof = createHash('sha1')
      .update(key + HANDSHAKE_GUID)
      .digest('base64')
    if (headers['sec-websocket-accept'] !== proof) {
      this.#fail()
      return
    }
    this.protocol = String(headers['sec-websocket-protocol'] ?? '')
    this.readyState = states.OPEN
    this.dispatchEvent(new Event('open'))
    // Promise callbacks of `open` must be able to add listeners before the first message.
    if (head.length > 0) socket.unshift(head)
    // A request is pending I/O: it keeps the process alive, and completes after a delay in µs.
    currentProcess().scheduleRequest('system', 0, () =>
      socket.on('data', (bytes: Buffer) => this.#receive(bytes)).resume(),
    )
  }

  #write(opcode: number, payload: Buffer): void {
    if (this.#socket!.writable) this.#socket!.write(encodeFrame(opcode, payload))
  }

  #receive(bytes: Buffer): void {
    this.#unread.append(toLatin1(bytes))
    for (let frame = takeFrame(this.#unread); frame; frame = takeFrame(this.#unread)) {
      if (frame.opcode === opcodes.ping) this.#write(opcodes.pong, frame.payload)
      else if (frame.opcode === opcodes.close) this.#acceptClose(frame.payload)
      else if (frame.opcode <= opcodes.binary) this.#acceptFragment(frame)
    }
  }

  #acceptClose(payload: Buffer): void {
    this.#closePayload = payload
    if (this.readyState === states.OPEN) this.#write(opcodes.close, payload.subarray(0, 2))
    this.readyState = states.CLOSING
    this.#socket!.end()
  }

  #acceptFragment(frame: Frame): void {
    this.#fragments.push(frame)
    if (!frame.isFinal || this.readyState !== states.OPEN) return
    const frames = this.#fragments.splice(0)
    const bytes = Buffer.concat(frames.map(({ payload }) => payload))
    const toBinary = () =>
      this.binaryType === 'blob' ? new Blob([bytes]) : new Uint8Array(bytes).buffer
    const data = frames[0]!.opcode === opcodes.text ? bytes.toString() : toBinary()
    this.dispatchEvent(new MessageEvent('message', { data, origin: new URL(this.url).origin }))
  }

  #fail(): void {
    if (this.readyState === states.CLOSED) return
    ;(this.#socket ?? this.#request).destroy()
    const message = 'Received network error or non-101 status code.'
    this.#finish(new ErrorEvent('error', { message, error: new Error(message) }))
  }

  #finish(errorEvent?: Event): void {
    if (this.readyState === states.CLOSED) return
    this.readyState = states.CLOSED
    if (errorEvent) this.dispatchEvent(errorEvent)
    const payload = this.#closePayload
    const code =
      payload === null
        ? closeCodes.abnormal
        : payload.length < 2
          ? closeCodes.noStatus
          : payload.readUInt16BE()
    const details = { code, reason: payload?.toString('utf8', 2) ?? '', wasClean: payload !== null }
    this.dispatchEvent(new CloseEvent('close', details))
  }
}
for (const target of [WebSocket, WebSocket.prototype]) Object.assign(target, states)
defineEventHandlers(WebSocket.prototype, ['open', 'message', 'error', 'close'])
