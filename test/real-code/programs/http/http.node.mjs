import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { each, event, failure, host, listening } from '../cases.mjs'

const routes = {
  '/whole': (_, response) => response.setHeader('Set-Cookie', ['a', 'b']).end('é'),
  '/parts': (_, response) => {
    response.writeHead(201, 'Made', { Trailer: 'sum' }).write('a')
    response.addTrailers({ sum: 1 })
    setTimeout(() => response.end('b'))
  },
  '/empty': (_, response) => response.writeHead(204).end(),
  '/echo': (request, response) => pipeline(request, response),
  '/told': async (request, response) =>
    response.end(
      JSON.stringify([
        request.method,
        request.headers['content-type'],
        request.headers['content-length'],
        request.headers['transfer-encoding'],
        await text(request),
      ]),
    ),
  '/moved': (_, response) => response.writeHead(303, { location: '/told' }).end(),
  '/hang-up': (request) => request.socket.destroy(),
  '/cut': (_, response) => response.write('a', () => response.destroy()),
  '/never': () => {},
}
const server = http.createServer({ keepAliveTimeout: 5000 }, (request, response) => {
  response.sendDate = false
  routes[request.url](request, response)
})
const port = await listening(server)
const url = (path) => `http://${host}:${port}${path}`
const answer = async (request) => (await once(request, 'response'))[0]

function raw(bytes) {
  const socket = net.connect(port, host)
  socket.write(bytes)
  return text(socket)
}

await each({
  'the bytes of pipelined responses': () =>
    raw(
      `${['GET /parts', 'GET /whole', 'HEAD /whole', 'GET /empty'].map((line) => `${line} HTTP/1.1\r\nHost: a\r\n`).join('\r\n')}Connection: close\r\n\r\n`,
    ),
  'HTTP/1.0': () => raw('GET /whole HTTP/1.0\r\n\r\n'),
  nonsense: () => raw('nonsense\r\n\r\n'),
  async 'the bytes of a request, and a body that ends with its connection'() {
    const port = await listening(
      net.createServer((far) =>
        far.once('data', (bytes) => far.end(`HTTP/1.1 200 OK\r\n\r\n${bytes}`)),
      ),
    )
    const request = http.request({
      host,
      port,
      method: 'put',
      path: '/a?b',
      auth: 'a:b',
      headers: { X: [1, 2] },
    })
    return (await text(await answer(request.end('body')))).replace(port, 'port')
  },
  async responses(see) {
    for (const path of ['/whole', '/parts', '/empty']) {
      const response = await answer(http.get(url(path)))
      see(
        response.statusCode,
        response.statusMessage,
        response.headers,
        await text(response),
        response.trailers,
        response.complete,
      )
    }
  },
  async 'the events of a request'(see) {
    const request = http.get(url('/whole'), (response) =>
      response.resume().on('end', () => see('end')),
    )
    for (const name of ['socket', 'finish', 'response', 'close']) request.on(name, () => see(name))
    await event(request, 'close')
    return [request.reusedSocket, await failure(() => request.setHeader('a', 1))]
  },
  async 'requests wait for the only socket'() {
    const agent = new http.Agent({ maxSockets: 1 })
    const sockets = await Promise.all(
      [1, 2, 3].map(
        async () => (await answer(http.get(url('/whole'), { agent }))).resume().req.socket,
      ),
    )
    return new Set(sockets).size
  },
  async 'a large body flows both ways'() {
    const request = http.request(url('/echo'), { method: 'POST' })
    Readable.from(Array(20).fill('x'.repeat(100000))).pipe(request)
    return (await text(await answer(request))).length
  },
  async 'expect: 100-continue'() {
    const request = http.request(url('/told'), {
      method: 'POST',
      headers: { expect: '100-continue' },
    })
    await event(request, 'continue')
    return text(await answer(request.end('late')))
  },
  async 'a server goes away'() {
    return [
      (await event(http.get(url('/hang-up')), 'error')).message,
      await failure(async () => text(await answer(http.get(url('/cut'))))),
    ]
  },
  async 'a client goes away'(see) {
    const request = http.get(url('/never'))
    const [incoming, response] = await once(server, 'request')
    await event(request.setTimeout(2), 'timeout')
    const [error] = await Promise.all([event(request.destroy(), 'error'), event(response, 'close')])
    see(error.code, incoming.aborted, response.writableEnded)
    return failure(() => answer(http.get(url('/never'), { signal: AbortSignal.timeout(2) })))
  },
  async upgrades() {
    server.on('upgrade', (_, socket) => {
      socket.write('HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\nfirst')
      socket.pipe(socket)
    })
    const [response, socket, head] = await once(
      http.get(url('/'), { headers: { connection: 'upgrade', upgrade: 'echo' } }),
      'upgrade',
    )
    return [response.statusCode, head + (await text(socket.end(' second')))]
  },
  async fetch(see) {
    const response = await fetch(url('/whole'))
    see(
      response.ok,
      response.headers.getSetCookie(),
      await response.clone().text(),
      await text(response.body),
    )
    for (const body of ['é', new URLSearchParams({ a: 1 }), Uint8Array.of(65)])
      see(await (await fetch(new Request(url('/told'), { method: 'POST', body }))).json())
    const moved = await fetch(url('/moved'), { method: 'POST', body: 'a' })
    return [
      moved.redirected,
      await moved.json(),
      await failure(() => moved.text()),
      (await fetch(url('/empty'))).body,
      await Response.json([1]).text(),
    ]
  },
  'fetch fails': async () => [
    await fetch(url('/hang-up')).catch(String),
    await failure(async () => (await fetch(url('/cut'))).text()),
    await failure(() => fetch(url('/never'), { signal: AbortSignal.timeout(2) })),
    await failure(() => fetch('nonsense')),
  ],
})
server.close()
server.closeAllConnections()
