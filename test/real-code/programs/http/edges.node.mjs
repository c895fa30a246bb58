// Our own cases for behaviour that Node.js's http and net tests (test/parallel) require.
import { hash } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { text } from 'node:stream/consumers'
import { finished } from 'node:stream/promises'
import { each, event, failure, host, listening } from '../cases.mjs'

const plain = (request, response) => request.resume().on('end', () => response.end('a'))
const port = await listening(http.createServer(plain))
const answer = async (request) => (await once(request, 'response'))[0]
const body = async (options) => text(await answer(http.get({ host, port, ...options })))
const get = (lines = '') => `GET / HTTP/1.1\r\nHost: a\r\n${lines}\r\n`
const last = get('Connection: close\r\n')

/** Sends raw bytes and returns the server's whole response, with dates masked. */
async function raw(bytes, server = http.createServer(plain)) {
  const socket = net.connect(await listening(server), host)
  socket.write(bytes)
  return (await text(socket)).replace(/Date: .*/g, 'Date')
}

await each({
  async 'a socket has no listener for data after a complete response'(log) {
    const agent = new http.Agent({ keepAlive: true })
    const styles = {
      '/sized': (response) => response.end('a'),
      '/chunked': (response) => response.writeHead(200).end('a'),
      '/empty': (response) => response.writeHead(204).end(),
    }
    const server = http.createServer(({ url }, response) => styles[url](response))
    const options = { host, port: await listening(server), agent }
    for (const path of Object.keys(styles)) {
      const response = await answer(http.get({ ...options, path }))
      const { socket } = response
      log(await text(response), socket.listenerCount('data'))
    }
    agent.destroy()
  },
  async 'trailers have the limit of headers'() {
    const head = 'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n0\r\n'
    const server = net.createServer((far) =>
      far
        .on('error', () => {})
        .end(`${head}a: ${'x'.repeat(20_000)}\r\n\r\n`)
        .resume(),
    )
    const request = http.get({ host, port: await listening(server) })
    return (await event(request, 'error')).code
  },
  async 'requests that could be read in two ways are refused'(see) {
    for (const lines of [
      'Content-Length: 1\r\nContent-Length: 2',
      'Content-Length: 1\r\nTransfer-Encoding: chunked',
      'A b: c',
      'A: b\rC: d',
    ])
      see(await raw(get(`${lines}\r\n`)))
  },
  'another protocol is refused at once': () => raw('hello'),
  'a request without a host': () => raw('GET / HTTP/1.1\r\n\r\n'),
  'an expectation that is unknown': () => raw(get('Expect: rain\r\nConnection: close\r\n')),
  'a head that is too long': () =>
    raw(get(`A: ${'b'.repeat(200)}\r\n`), http.createServer({ maxHeaderSize: 100 })),
  'a request that never comes': () =>
    raw('', http.createServer({ requestTimeout: 20, connectionsCheckingInterval: 5 }, plain)),
  'more requests than a connection may bring': () =>
    raw(get() + get() + last, Object.assign(http.createServer(plain), { maxRequestsPerSocket: 2 })),
  'an upgrade that is only offered': () =>
    raw(
      get('Upgrade: b\r\n') + last,
      http.createServer(plain).on('upgrade', (_, socket) => socket.end()),
    ),
  'headers that are removed stay away, and hints come first': () =>
    raw(
      get(),
      http.createServer((_, response) => {
        for (const name of ['date', 'connection', 'content-length', 'transfer-encoding'])
          response.removeHeader(name)
        response.writeEarlyHints({ link: ['</a>', '</b>'] })
        response.end('a')
      }),
    ),
  'a request that is read in part is answered': () =>
    raw(
      `${get('Content-Length: 9\r\nConnection: close\r\n')}abc`,
      http.createServer(async (request, response) => {
        for await (const _ of request) break
        response.writeHead(413).end()
      }),
    ),
  'a class of responses'() {
    class ServerResponse extends http.ServerResponse {
      greet = () => this.end('hello')
    }
    return raw(
      last,
      http.createServer({ ServerResponse }, (_, response) => response.greet()),
    )
  },
  async 'a request that nobody reads ends, and has headers of its own'(see) {
    const requests = []
    const server = http.createServer((request, response) => {
      see(request.headers.host, request.rawHeaders.length)
      request.headers.host = request.rawHeaders.shift()
      requests.push(request)
      response.end()
    })
    await raw(get() + get() + last, server)
    await finished(requests[0])
    return [requests[0].readableEnded, requests[0].destroyed, requests[0].aborted]
  },
  async 'an agent that connects later, in place of the global one'(see) {
    const usual = http.globalAgent
    http.globalAgent = new http.Agent()
    http.globalAgent.createConnection = (options, made) =>
      void setImmediate(() => made(see('asked'), net.connect(options)))
    see(await body())
    http.globalAgent = usual
  },
  async 'aborting a queued request passes the socket to the next'() {
    const agent = new http.Agent({ maxSockets: 1, keepAlive: true })
    const [first, second, third] = [1, 2, 3].map(() =>
      http.get({ host, port, agent }, (response) => response.resume()),
    )
    second.on('error', () => {}).destroy()
    await event(third, 'close')
    return [first.socket === third.socket, agent.totalSocketCount]
  },
  'a lookup of its own': () =>
    body({
      host: 'localhost',
      lookup: (_, __, found) => setImmediate(found, new Error('asked')),
    }).catch(String),
  'a method that is not a token': () => failure(() => body({ method: 'A B' })),
  async 'fetch is aborted within a body'() {
    const port = await listening(http.createServer((_, response) => response.write('a')))
    const controller = new AbortController()
    const reading = (await fetch(`http://${host}:${port}`, controller)).text()
    controller.abort()
    return failure(() => reading)
  },
  async 'fetch checks the option integrity'(log) {
    const styles = {
      '/sized': (response) => response.end('ab'),
      '/chunked': (response) => response.write('a', () => setTimeout(() => response.end('b'), 5)),
      '/moved': (response) => response.writeHead(302, { location: '/sized' }).end(),
      '/empty': (response) => response.writeHead(204).end(),
      '/cut': (response) => response.write('a', () => setTimeout(() => response.destroy(), 5)),
    }
    const port = await listening(http.createServer(({ url }, response) => styles[url](response)))
    const digest = (name, text, encoding = 'base64') => `${name}-${hash(name, text, encoding)}`
    for (const path of Object.keys(styles))
      for (const integrity of [
        digest('sha256', 'ab'),
        digest('sha256', 'other'),
        `${digest('sha512', 'ab', 'base64url')}?option`,
        `${digest('sha256', 'ab')} ${digest('sha384', 'other')}`,
        `${digest('sha384', 'other')} ${digest('sha384', 'ab')}`,
        digest('md5', 'other'),
      ])
        await fetch(`http://${host}:${port}${path}`, { integrity }).then(
          async (response) => log(path, await response.text()),
          ({ message }) => log(path, message),
        )
  },
  async 'a listener that rejects under captureRejections ends only its connection'(log) {
    EventEmitter.captureRejections = true
    const server = http.createServer(async ({ url }, response) => {
      response.setHeader('secret', 'a')
      if (url === '/begun') response.writeHead(200)
      throw new Error('planted')
    })
    const tcp = net.createServer(async (socket) => {
      socket.on('error', ({ message }) => log(message))
      throw new Error('planted')
    })
    EventEmitter.captureRejections = false
    const port = await listening(server)
    const response = await answer(http.get({ host, port }))
    log(response.statusCode, response.headers.secret, await text(response))
    log(await failure(() => body({ port, path: '/begun' })))
    return text(net.connect(await listening(tcp), host))
  },
  'a socket that is aborted before it connects': async () =>
    (await event(new net.Socket({ signal: AbortSignal.abort() }), 'error')).name,
  async 'a write after the other side has ended'() {
    const socket = net.connect(await listening(net.createServer((far) => far.end())), host)
    await event(socket, 'close')
    return new Promise((resolve) => socket.write('a', ({ code }) => resolve(code)))
  },
})
process.exit()
