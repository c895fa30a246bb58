// Remote calls in any encoding. `listen(handle)` serves them, and `connect(host)` returns a client
// with `call(name, value)` and `close()`.

import { createHash, randomBytes } from 'node:crypto'
import http from 'node:http'
import net from 'node:net'
import { encodings } from './traffic-encodings.mjs'

const port = 7000

function readFrames(socket, { unframe }, onPayload) {
  let bytes = Buffer.alloc(0)
  socket.on('data', (chunk) => {
    bytes = Buffer.concat([bytes, chunk])
    for (let frame = unframe(bytes); frame !== null; frame = unframe(bytes)) {
      bytes = bytes.subarray(frame[1])
      onPayload(frame[0])
    }
  })
}

function serveStream(socket, codec, handle) {
  socket.on('error', () => {}).on('end', () => socket.destroy())
  readFrames(socket, codec, async (payload) => {
    const [id, name, value] = codec.decode(payload)
    socket.write(codec.frame(codec.encode([id, 'result', await handle(name, value)])))
  })
}

/** Shares one connection among its calls. `open` resolves with a socket. */
function createStreamClient(open, codec) {
  let connection = null
  let lastId = 0
  const connect = async () => {
    const socket = await open()
    const calls = new Map()
    readFrames(socket, codec, (payload) => {
      const [id, , result] = codec.decode(payload)
      calls.get(id).resolve(result)
      calls.delete(id)
    })
    socket.on('error', () => {}).on('end', () => socket.destroy())
    socket.on('close', () => {
      connection = null
      for (const { reject } of calls.values()) reject(new Error('The connection has closed.'))
    })
    return { socket, calls }
  }
  return {
    async call(name, value) {
      connection ??= connect().catch((error) => {
        connection = null
        throw error
      })
      const { socket, calls } = await connection
      socket.write(codec.frame(codec.encode([++lastId, name, value])))
      return new Promise((resolve, reject) => calls.set(lastId, { resolve, reject }))
    },
    close: () => connection?.then(({ socket }) => socket.end()),
  }
}

/** Unfragmented frames of less than 64 KiB (RFC 6455, §5.2). A client masks its own. */
function createWebSocketFraming(isBinary, isClient) {
  const applyMask = (payload, mask) => payload.map((byte, index) => byte ^ (mask[index % 4] ?? 0))
  return {
    frame(payload) {
      const { length } = payload
      const [short, ...extended] = length < 126 ? [length] : [126, length >> 8, length & 0xff]
      const header = [isBinary ? 0x82 : 0x81, short | (isClient ? 0x80 : 0), ...extended]
      const mask = randomBytes(isClient ? 4 : 0)
      return Buffer.concat([Buffer.from(header), mask, applyMask(payload, mask)])
    },
    unframe(bytes) {
      const isExtended = (bytes[1] & 0x7f) === 126
      const maskStart = isExtended ? 4 : 2
      const start = maskStart + (isClient ? 0 : 4)
      if (bytes.length < start) return null
      const end = start + (isExtended ? bytes.readUInt16BE(2) : bytes[1] & 0x7f)
      if (bytes.length < end) return null
      return [applyMask(bytes.subarray(start, end), bytes.subarray(maskStart, start)), end]
    },
  }
}

function readBody(message) {
  const chunks = []
  return new Promise((resolve, reject) =>
    message
      .on('data', (chunk) => chunks.push(chunk))
      .on('end', () => resolve(Buffer.concat(chunks)))
      .on('error', reject),
  )
}

export const transports = {
  TCP: (codec) => ({
    listen: (handle) =>
      net.createServer((socket) => serveStream(socket, codec, handle)).listen(port),
    connect(host) {
      const open = () =>
        new Promise((resolve, reject) => {
          const socket = net.connect(port, host, () => resolve(socket)).on('error', reject)
        })
      return createStreamClient(open, codec)
    },
  }),

  HTTP: ({ encode, decode }) => ({
    listen(handle) {
      const respond = async (payload) => {
        const [id, name, value] = decode(payload)
        return encode([id, 'result', await handle(name, value)])
      }
      const onRequest = (request, response) =>
        readBody(request).then(
          async (payload) => response.end(await respond(payload)),
          () => {},
        )
      http.createServer(onRequest).listen(port)
    },
    connect: (host) => ({
      async call(name, value) {
        const response = await new Promise((resolve, reject) =>
          http
            .request({ host, port, method: 'POST' }, resolve)
            .on('error', reject)
            .end(encode([0, name, value])),
        )
        return decode(await readBody(response))[2]
      },
      close() {},
    }),
  }),

  WebSockets(encoding) {
    const isBinary = encoding === encodings.binary
    const createCodec = (isClient) => ({
      ...encoding,
      ...createWebSocketFraming(isBinary, isClient),
    })
    return {
      listen(handle) {
        const upgrade = ({ headers }, socket) => {
          const accept = createHash('sha1')
            .update(`${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`)
            .digest('base64')
          socket.write(
            `HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`,
          )
          serveStream(socket, createCodec(false), handle)
        }
        http.createServer().on('upgrade', upgrade).listen(port)
      },
      connect(host) {
        const open = () => {
          const headers = {
            Connection: 'Upgrade',
            Upgrade: 'websocket',
            'Sec-WebSocket-Version': 13,
            'Sec-WebSocket-Key': randomBytes(16).toString('base64'),
          }
          return new Promise((resolve, reject) =>
            http
              .request({ host, port, headers, agent: false })
              .on('upgrade', (_, socket) => resolve(socket))
              .on('error', reject)
              .end(),
          )
        }
        return createStreamClient(open, createCodec(true))
      },
    }
  },
}
