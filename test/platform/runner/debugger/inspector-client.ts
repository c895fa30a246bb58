// A debugger for tests: a client of the Chrome DevTools Protocol, on a minimal WebSocket (RFC 6455).

import { randomBytes } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import { get } from 'node:http'
import type { Socket } from 'node:net'

const finalTextFrame = 0x81
const closeFrame = 0x88
const maskBit = 0x80
const twoByteLength = 126
const eightByteLength = 127

/** Emits each notification under its method's name. */
export class InspectorClient extends EventEmitter {
  private readonly socket: Socket
  private received = Buffer.alloc(0)
  private lastId = 0

  static async connect(url: string): Promise<InspectorClient> {
    const key = randomBytes(16).toString('base64')
    const headers = { Connection: 'Upgrade', Upgrade: 'websocket', 'Sec-WebSocket-Key': key }
    const [, socket] = await once(get(url.replace('ws:', 'http:'), { headers }), 'upgrade')
    return new InspectorClient(socket)
  }

  constructor(socket: Socket) {
    super()
    this.socket = socket
    socket.on('data', (bytes: Buffer) => this.receive(bytes)).on('error', () => this.close())
  }

  async post<Reply>(method: string, params: object = {}): Promise<Reply> {
    const id = ++this.lastId
    const payload = Buffer.from(JSON.stringify({ id, method, params }).padEnd(twoByteLength))
    // A mask of zeros leaves the payload as it is.
    const header = Buffer.from([finalTextFrame, maskBit | twoByteLength, 0, 0, 0, 0, 0, 0])
    header.writeUInt16BE(payload.length, 2)
    this.socket.write(Buffer.concat([header, payload]))
    const [reply] = await once(this, `${id}`)
    return reply
  }

  close(): void {
    this.socket.destroy()
  }

  private receive(bytes: Buffer): void {
    this.received = Buffer.concat([this.received, bytes])
    // Every message is longer than the longest header.
    while (this.received.length >= 10) {
      const [start, length] = readHeader(this.received)
      if (this.received.length < start + length) return
      const { id, method, params, result } = JSON.parse(
        this.received.toString('utf8', start, start + length),
      )
      this.received = this.received.subarray(start + length)
      this.emit(method ?? `${id}`, params ?? result)
    }
    if (this.received[0] === closeFrame) this.close()
  }
}

function readHeader(frame: Buffer): [payloadStart: number, length: number] {
  if (frame[1] === twoByteLength) return [4, frame.readUInt16BE(2)]
  return frame[1] === eightByteLength ? [10, Number(frame.readBigUInt64BE(2))] : [2, frame[1]!]
}
