import dgram from 'node:dgram'
import dns from 'node:dns'
import { once } from 'node:events'
import net from 'node:net'
import { buffer, text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { each, event, failure, host, listening } from '../cases.mjs'

async function pair(options) {
  const server = net.createServer(options)
  const near = net.connect({ port: await listening(server), host, ...options })
  const [far] = await Promise.all([event(server, 'connection'), event(near, 'connect')])
  return { near, far, server }
}

await each({
  async 'the events of a client'(see) {
    const socket = net.connect(await listening(net.createServer((far) => far.pipe(far))), host)
    for (const name of ['connect', 'ready', 'finish', 'data', 'end', 'close'])
      socket.on(name, (what) => see(name, `${what}`))
    see(socket.readyState, socket.pending)
    await event(socket.end('é'), 'close')
    return [socket.readyState, socket.bytesRead, socket.bytesWritten]
  },
  async 'a half-open connection'(see) {
    const { near, far } = await pair({ allowHalfOpen: true })
    see(far.remotePort === near.localPort, far.remoteAddress)
    near.end()
    await event(far, 'end')
    see(near.readyState, far.readyState)
    far.end('still')
    return text(near)
  },
  async 'a port that is taken, and one that is closed'(see) {
    const server = net.createServer()
    const port = await listening(server)
    see(
      await failure(() => once(net.createServer().listen(port, host), 'listening')),
      await failure(() => server.listen(0, host)),
    )
    await event(server.close(), 'close')
    const socket = net.connect(port, host)
    const { message, syscall } = await event(socket, 'error')
    return [
      message.replace(port, 'port'),
      syscall,
      await event(socket, 'close'),
      await failure(() => net.connect(1e6, host)),
    ]
  },
  async 'a reset'() {
    const { near, far } = await pair()
    far.resetAndDestroy()
    return (await event(near, 'error')).message
  },
  async 'writing to a closed peer'() {
    const { near, far } = await pair({ allowHalfOpen: true })
    far.destroy()
    await event(near, 'end')
    const timer = setInterval(() => near.write('a'), 1)
    return [(await event(near, 'error')).code, clearInterval(timer)]
  },
  async 'writing after the end'() {
    const { near } = await pair()
    near.end().write('a')
    return (await event(near, 'error')).code
  },
  async 'a peer that does not read causes backpressure'(see) {
    const { near, far } = await pair()
    see(near.write(Buffer.alloc(16e6)))
    near.on('drain', () => {
      see('drain')
      near.end()
    })
    see(await sleep(10, 'waited'))
    return (await buffer(far)).length
  },
  async 'a timeout does not close, and a server closes after its connections'(see) {
    const { near, server } = await pair()
    server.close(() => see('closed'))
    await event(near.setTimeout(2), 'timeout')
    see(near.readyState)
    near.end()
    await event(server, 'close')
  },
  async 'a socket connects again'(see) {
    const port = await listening(net.createServer((far) => far.end('hello')))
    const socket = new net.Socket().setEncoding('utf8').on('data', see)
    for (const _ of [1, 2]) await event(socket.connect(port, host), 'close')
  },
  async 'a Unix socket'() {
    const server = net.createServer((far) => far.end('local')).listen('own.sock')
    return [await text(net.connect('own.sock')), server.address(), server.close().listening]
  },
  async datagrams(see) {
    const [one, other] = [dgram.createSocket('udp4'), dgram.createSocket('udp4')]
    for (const socket of [one, other]) await event(socket.bind(0, host), 'listening')
    other.send(Buffer.from('abcd'), 1, 2, one.address().port, host)
    const [message, { port, ...from }] = await once(one, 'message')
    see(`${message}`, from, port === other.address().port)
    await new Promise((done) => one.connect(port, host, done))
    one.send(['a', 'b'])
    see(
      `${await event(other, 'message')}`,
      (await new Promise((done) => one.send(Buffer.alloc(70000), done))).code,
    )
    other.close()
    return failure(() => one.close().close())
  },
  async 'a datagram leaves after its send, unless the socket is connected'(see) {
    const create = async () => {
      const socket = dgram.createSocket('udp4')
      await event(socket.bind(0, host), 'listening')
      return socket
    }
    const [receiver, bound, connected, sender] = await Promise.all([1, 2, 3, 4].map(create))
    const { port } = receiver.address()
    await new Promise((done) => connected.connect(port, host, done))
    for (const socket of [bound, dgram.createSocket('udp4')]) {
      socket.send('lost', port, host, () => see('callback'))
      socket.close()
    }
    const buffer = Buffer.from('a')
    connected.send(buffer)
    connected.close()
    sender.send(buffer, port, host)
    sender.send([buffer, 'c'], port, host)
    buffer.write('b')
    const messages = []
    await new Promise((done) =>
      receiver.on('message', (it) => messages.push(`${it}`) === 3 && done()),
    )
    for (const socket of [receiver, sender]) socket.close()
    return messages.sort()
  },
  addresses: async () => [
    await dns.promises.lookup(host, { all: true }),
    await new Promise((done) => dns.lookup(host, (...all) => done(all))),
  ],
})
