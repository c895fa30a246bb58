// `transfer.mjs <protocol> <bytes>`: the node `server` sends one message of that size to `client`.
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import http from 'node:http'
import http2 from 'node:http2'
import net from 'node:net'
import { expose } from 'lightcone/probe'

const [protocol, size] = [process.argv[2], Number(process.argv[3])]
const createBody = () => Buffer.alloc(size, 'a')

/** Replies to the first data with a header and the body, and then ends the connection. */
const replyWith = (header, trailer) =>
  net.createServer((socket) =>
    socket.once('data', () => socket.end(Buffer.concat([header, createBody(), trailer]))),
  )

function writeLength(prefix, length, width) {
  const header = Buffer.concat([Buffer.from(prefix, 'latin1'), Buffer.alloc(width)])
  header.writeUInt32BE(length, header.length - 4)
  return header
}

const request = (bytes) => once(net.connect(80, 'server').resume().end(bytes, 'latin1'), 'end')

/** The largest frame and window that HTTP/2 allows. */
const settings = { maxFrameSize: 2 ** 24 - 1, initialWindowSize: 2 ** 31 - 1 }

const protocols = {
  'http-chunk': {
    serve: () => http.createServer((_, response) => response.writeHead(200).end(createBody())),
    call: async () => (await fetch('http://server')).arrayBuffer(),
  },
  'websocket-message': {
    serve: () =>
      http.createServer().on('upgrade', ({ headers }, socket) => {
        const key = `${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`
        const proof = createHash('sha1').update(key).digest('base64')
        socket.write('HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: upgrade\r\n')
        socket.write(`Sec-WebSocket-Accept: ${proof}\r\n\r\n`)
        socket.write(Buffer.concat([writeLength('\x81\x7f', size, 8), createBody()]))
      }),
    call: () => once(new WebSocket('ws://server'), 'message'),
  },
  'http2-frame': {
    serve: () => http2.createServer((_, response) => response.end(createBody())),
    async call() {
      const session = http2.connect('http://server', { settings })
      session.setLocalWindowSize(settings.initialWindowSize)
      await once(session.request().resume(), 'end')
    },
  },
  'postgres-row': {
    serve: () => replyWith(writeLength('D', size + 4, 4), Buffer.from('Z\0\0\0\x05I')),
    call: () => request('\0\0\0\x09\0\x03\0\0\0'),
  },
  'redis-value': {
    serve: () => replyWith(Buffer.from(`$${size}\r\n`), Buffer.from('\r\n')),
    call: () => request('*2\r\n$3\r\nGET\r\n$1\r\nk\r\n'),
  },
}

if (process.env.HOSTNAME === 'server') protocols[protocol].serve().listen(80)
else {
  await protocols[protocol].call()
  expose({ isDone: true })
  // Keeps the state in view.
  net.createServer().listen(80)
}
