// Uses `node:http2` directly. Node.js, programs and inline nodes must log the same.

import { AsyncLocalStorage } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import http from 'node:http'
import http2 from 'node:http2'
import net from 'node:net'
import { promisify } from 'node:util'
import { event, failure, host, listening } from '../cases.mjs'

const { NGHTTP2_CANCEL, NGHTTP2_ENHANCE_YOUR_CALM, NGHTTP2_INTERNAL_ERROR } = http2.constants
const post = { ':method': 'POST' }
const sleep = (delay) => new Promise((resolve) => setTimeout(resolve, delay))
const withoutDate = ({ date, ...headers }) => Object.fromEntries(Object.entries(headers))

/** Resolves with a stream's events once it has closed. */
function trace(stream) {
  const events = []
  let body = ''
  stream.on('response', (headers, flags) => events.push(['response', withoutDate(headers), flags]))
  stream.on('trailers', (headers) => events.push(['trailers', withoutDate(headers)]))
  stream.on('data', (chunk) => (body += chunk))
  stream.on('error', ({ code }) => events.push(code))
  for (const name of ['aborted', 'end']) stream.on(name, () => events.push(name))
  return event(stream, 'close').then(() => [
    ...events,
    { body: body.length > 20 ? body.length : body, rstCode: stream.rstCode },
  ])
}

const findRefusal = async (client) => (await event(client.request(), 'error')).code

/** Runs `use` with a session that has its settings, and with the server and its session. */
async function withSession(use, { serverOptions = {}, clientOptions = {} } = {}) {
  const server = http2.createServer(serverOptions)
  const accepted = event(server, 'session')
  const client = http2.connect(`http://${host}:${await listening(server)}`, clientOptions)
  const [peer] = await Promise.all([accepted, event(client, 'localSettings')])
  try {
    return await use(client, server, peer)
  } finally {
    client.on('error', () => {}).destroy()
    peer.destroy()
    server.close()
  }
}

/** Makes one call, and returns the events at both ends. */
const exchange = (serve, call, options) => () =>
  withSession(async (client, server, peer) => {
    const served = new Promise((resolve) =>
      server.on('stream', (stream, headers) => {
        resolve(trace(stream))
        serve(stream, headers, peer)
      }),
    )
    client.on('error', () => {})
    return { client: await trace(call(client)), server: await served }
  }, options)

const respondTo = (listener, call) => (log) =>
  withSession(async (client, server) => {
    const closed = new Promise((resolve) =>
      server.on('request', (request, response) => {
        request.on('aborted', () => log('aborted'))
        response.on('finish', () => log('finish')).on('close', resolve)
        listener(request, response, log)
      }),
    )
    const [events] = await Promise.all([trace(call(client)), closed])
    return events
  })

const get = (client) => client.request()
const send = (body) => (client) => client.request(post).end(body)

/** Opens a request that does not end, and acts once the response has begun. */
const interrupt = (act) => (client) => {
  const stream = client.request(post).once('data', () => setTimeout(act, 20, stream, client))
  stream.write('a')
  return stream
}
const begin = (stream) => stream.write('b')
const beginThen = (act) => (stream, _, peer) => begin(stream) && setTimeout(act, 20, stream, peer)
const keepOpen = interrupt(() => {})

/** Resolves with the body of a response, or with the code of its reset. */
const readBody = (stream) =>
  trace(stream).then((events) => events.at(-1).rstCode || events.at(-1).body)

/** Sends requests before the server's settings have arrived, and counts those that it serves. */
const burst = (count, maxConcurrentStreams, options) => async () => {
  const server = http2.createServer({ settings: { maxConcurrentStreams } })
  server.on('stream', (stream) => setTimeout(() => stream.end('ok'), 20))
  const client = http2.connect(`http://${host}:${await listening(server)}`, options)
  const bodies = await Promise.all(Array.from({ length: count }, () => readBody(client.request())))
  client.close()
  server.close()
  return bodies.filter((body) => body === 'ok').length
}

/** Reads a complete response only after the server has ended the session. */
const readLate = (end) => () =>
  withSession(async (client, server, peer) => {
    server.on('stream', (stream) => stream.end('complete'))
    const stream = client.request()
    await event(stream, 'response')
    await sleep(50)
    end(peer)
    await sleep(100)
    return readBody(stream)
  })

/** Uploads to a server that reads a kilobyte in each ms, or nothing. */
const upload = (isRead, selectOwner) => () =>
  withSession((client, server) => {
    server.on('request', async (request, response) => {
      if (!isRead) return
      for await (const chunk of request) await sleep(chunk.length / 1_000)
      response.end('ok')
    })
    const stream = client.request(post).end(Buffer.alloc(1_200_000))
    const timeout = new Promise((resolve) => selectOwner(stream, client).setTimeout(500, resolve))
    return Promise.race([readBody(stream), timeout.then(() => 'timeout')])
  })

const describeError = (call) => {
  try {
    return call() && 'nothing'
  } catch ({ name, code, message }) {
    return [name, code, message]
  }
}

/** These probes show how Node.js treats limits, invalid input and rare uses. */
export const edgeProbes = {
  async 'a truncated request has no end'(log) {
    for (const cut of [
      (stream) => stream.close(NGHTTP2_CANCEL),
      (stream) => stream.destroy(new Error('planted')),
      (stream) => stream.session.destroy(),
    ])
      await withSession(async (client, server) => {
        const stream = client.request(post).on('error', () => {})
        stream.write('a')
        const request = await event(server, 'request')
        for (const name of ['aborted', 'end']) request.on(name, () => log(name))
        await event(request, 'data')
        cut(stream)
        await event(request, 'close')
        await sleep(20)
        log(request.destroyed)
      })
  },
  async 'a reset settles a pending write'(log) {
    for (const code of [0, NGHTTP2_CANCEL, NGHTTP2_INTERNAL_ERROR])
      await withSession(async (client, server) => {
        server.on('stream', (stream) => {
          stream.on('error', () => {}).respond()
          setTimeout(() => stream.close(code), 50)
        })
        const stream = client.request(post)
        const written = new Promise((resolve) => stream.write(Buffer.alloc(1_000_000), resolve))
        log(await trace(stream), (await written)?.code)
      })
  },
  'a complete response outlasts a graceful close': readLate((peer) => peer.close()),
  'a complete response outlasts a GOAWAY without an error': readLate((peer) => peer.destroy()),
  'a client assumes a limit of 100 streams': burst(120, 100),
  'a client assumes the given limit': burst(5, 2, { peerMaxConcurrentStreams: 2 }),
  'a client exceeds a lower limit': burst(5, 2),
  "the peer's settings end the assumed limit": () =>
    withSession(
      async (client, server) => {
        const streams = []
        server.on('stream', (stream) => {
          if (streams.push(stream) === 3) for (const each of streams) each.end('ok')
        })
        return Promise.all([1, 2, 3].map(() => readBody(client.request())))
      },
      { clientOptions: { peerMaxConcurrentStreams: 1 } },
    ),
  'a stream is not idle while its write advances': upload(true, (stream) => stream),
  'a session is not idle while a write advances': upload(true, (_, client) => client),
  'a stalled write times out': upload(false, (stream) => stream),
  'a response checks its status and headers': respondTo((request, response, log) => {
    for (const status of ['ECONNRESET', undefined, 99, 100, 199, 600, '404.5'])
      log(describeError(() => (response.statusCode = status)))
    for (const method of ['setHeader', 'appendHeader', 'setTrailer'])
      for (const field of [
        ['a', undefined],
        ['a', null],
        ['a b', 1],
        ['', 1],
        [':path', '/'],
      ])
        log(describeError(() => response[method](...field)))
    log(describeError(() => response.setHeader(1, 1))[1])
    log(describeError(() => response.writeHead(404, { a: undefined })))
    log(describeError(() => response.writeHead(404, request.headers)))
    response.setHeader(' Padded ', 'a')
    response.end(`${response.statusCode} ${response.getHeader('padded ')}`)
  }, get),
  'each block has its own pseudo-headers': (log) =>
    withSession(async (client, server) => {
      for (const headers of [{ ':other': 1 }, { te: 'gzip' }])
        log(describeError(() => client.request(headers)))
      const request = client.request({ te: 'trailers' }).resume()
      const stream = await event(server, 'stream')
      log(describeError(() => stream.respond({ ':path': '/' })))
      stream.respond({ ':status': 201.5 }, { waitForTrailers: true })
      await event(stream.end(), 'wantTrailers')
      log(describeError(() => stream.sendTrailers({ ':status': 200 })))
      stream.sendTrailers({})
      await event(request, 'close')
      return stream.sentHeaders[':status']
    }),
  async 'a malformed request is reset'(log) {
    const paths = ['/a b', '', 'a', '*', '/a\tb', '/a\nb', '/é', '/日', '/a?b#c', '//']
    for (const headers of [
      ...paths.map((path) => ({ ':path': path })),
      { ':path': '*', ':method': 'OPTIONS' },
      { ':path': 'a', ':scheme': 'other' },
      { ':method': 'G T' },
      { ':scheme': '1' },
      { ':authority': 'a b' },
      { ':authority': 'a/b' },
      { ':authority': '[::1]:80' },
      { host: 'a' },
      { ':status': 200 },
    ])
      await withSession(async (client, server) => {
        server.on('stream', (stream) => stream.end('served'))
        client.on('error', () => {})
        log(headers, await readBody(client.request(headers, { endStream: true })))
      })
  },
  async 'a body must have its content-length'(log) {
    for (const length of [0, 1, 2, 3])
      for (const side of ['request', 'response'])
        await withSession(async (client, server) => {
          const declare = (sender) => (sender === side ? { 'content-length': length } : {})
          let received = null
          server.on('stream', (stream) => {
            let body = ''
            stream.on('error', () => {}).on('data', (chunk) => (body += chunk))
            stream.on('end', () => {
              if (stream.closed) return
              received = body
              stream.respond(declare('response'))
              stream.end('ab')
            })
          })
          client.on('error', () => {})
          const request = client.request({ ...post, ...declare('request') }).end('ab')
          log(side, length, await readBody(request), received)
        })
  },
  async 'only some responses without a body may have a content-length'(log) {
    for (const [method, status] of [
      ['HEAD', 200],
      ['GET', 304],
      ['GET', 204],
      ['GET', 200],
    ])
      await withSession(async (client, server) => {
        server.on('stream', (stream) => {
          stream.on('error', () => {})
          stream.respond({ ':status': status, 'content-length': 2 }, { endStream: true })
        })
        client.on('error', () => {})
        log(method, status, await readBody(client.request({ ':method': method })))
      })
  },
  async 'a request without its declared body is not served'(log) {
    for (const length of [2, 'x', 0])
      await withSession(async (client, server) => {
        server.on('stream', (stream) => log('served') ?? stream.end('a'))
        log(await readBody(client.request({ 'content-length': length })))
      })
  },
  async 'a listener that rejects under captureRejections ends only its request'(log) {
    const listeners = {
      stream: (stream, { ':path': path }) =>
        path === '/begun' && stream.on('error', () => {}).respond(),
      request: ({ url }, response) =>
        url === '/begun' ? response.writeHead(200) : response.setHeader('a', 'b'),
    }
    EventEmitter.captureRejections = true
    for (const [name, listener] of Object.entries(listeners))
      await withSession(async (client, server) => {
        server.on(name, async (...args) => {
          listener(...args)
          await sleep(20)
          throw new Error('planted')
        })
        log(await trace(client.request()))
        log(await readBody(client.request({ ':path': '/begun' })))
      })
    await withSession(async (client, _, peer) => {
      peer.on('stream', async (stream) => {
        stream.on('error', ({ message }) => log(message))
        throw new Error('planted')
      })
      log(await readBody(client.request()))
    })
    EventEmitter.captureRejections = false
  },
  'a header with an invalid value is dropped': (log) =>
    withSession(async (client, server) => {
      server.on('stream', (stream, { token }) => stream.end(`${token}`))
      for (const token of ['Bearer ', ' a', 'a\t', 'a b', '', 'a\nb', '日'])
        log(await readBody(client.request({ token })))
    }),
  async 'a server takes a socket that a router has paused'() {
    const server = http2.createServer((_, response) => response.end('routed'))
    const router = net.createServer((socket) =>
      socket.once('data', (start) => {
        socket.pause().unshift(start)
        server.emit('connection', socket)
      }),
    )
    const client = http2.connect(`http://${host}:${await listening(router)}`)
    const body = await readBody(client.request())
    client.close()
    router.close()
    return body
  },
  async 'connect has a promise form'() {
    const server = http2.createServer((_, response) => response.end('ok'))
    const url = `http://${host}:${await listening(server)}`
    const client = await promisify(http2.connect)(url)
    const body = await readBody(client.request())
    client.close()
    await new Promise((resolve) => server.close(resolve))
    return [body, await failure(() => promisify(http2.connect)(url))]
  },
}

export const probes = {
  'a response': exchange((stream) => stream.end('hello'), get),
  'a response without a body': exchange((stream) => stream.respond({ ':status': 204 }), get),
  'an echo': exchange((stream) => stream.pipe(stream), send('héllo')),
  'a megabyte each way': exchange((stream) => stream.pipe(stream), send('x'.repeat(1e6))),
  'a tiny window': exchange((stream) => stream.pipe(stream), send('x'.repeat(300)), {
    serverOptions: { settings: { initialWindowSize: 7 } },
    clientOptions: { settings: { initialWindowSize: 1 } },
  }),
  'repeated headers': exchange(
    (stream, { a, cookie }) =>
      stream.respond({ a, cookie, 'set-cookie': ['x', 'y'], B: 1 }, { endStream: true }),
    (client) => client.request({ a: ['1', 'b: 2'], cookie: ['c=1', 'd=2'] }),
  ),
  'trailers each way': exchange(
    (stream) =>
      stream.on('end', () => {
        stream.respond({}, { waitForTrailers: true })
        stream.on('wantTrailers', () => stream.sendTrailers({ status: 0 })).end('b')
      }),
    (client) => {
      const stream = client.request(post, { waitForTrailers: true })
      return stream.on('wantTrailers', () => stream.sendTrailers({ sum: 1 })).end('a')
    },
  ),
  'the client cancels': exchange(
    begin,
    interrupt((stream) => stream.close(NGHTTP2_CANCEL)),
  ),
  'the client closes without a code': exchange(
    begin,
    interrupt((stream) => stream.close()),
  ),
  'the server closes without a code': exchange(
    beginThen((stream) => stream.close()),
    keepOpen,
  ),
  'the server cancels': exchange(
    beginThen((stream) => stream.close(NGHTTP2_CANCEL)),
    keepOpen,
  ),
  'a body beyond its length ends the session': exchange(
    (_, __, peer) => peer.on('error', () => {}),
    (client) => client.request({ ...post, 'content-length': 1 }).end('abc'),
  ),
  'the client destroys its stream': exchange(
    begin,
    interrupt((stream) => stream.destroy()),
  ),
  'the client destroys its session': exchange(
    begin,
    interrupt((_, client) => client.destroy()),
  ),
  'a signal aborts': exchange(begin, (client) => {
    const controller = new AbortController()
    const stream = client.request(post, { signal: controller.signal })
    return stream.once('data', () => setTimeout(() => controller.abort(), 20))
  }),
  'the server resets': exchange(
    beginThen((stream) => stream.close(NGHTTP2_INTERNAL_ERROR)),
    keepOpen,
  ),
  'the server fails its stream': exchange(
    beginThen((stream) => stream.destroy(Object.assign(new Error(), { code: 'OWN' }))),
    keepOpen,
  ),
  'the server destroys its session with a code': exchange(
    beginThen((_, peer) => peer.destroy(NGHTTP2_ENHANCE_YOUR_CALM)),
    keepOpen,
  ),
  'a graceful close lets a call finish': exchange((stream, _, peer) => {
    peer.close()
    setTimeout(() => stream.end('late'), 20)
  }, get),
  'the server ignores a body': () =>
    withSession((client, server) => {
      server.on('stream', (stream) => stream.end('early'))
      const stream = client.request(post)
      stream.write('a')
      return trace(stream)
    }),
  'a request that crosses a GOAWAY is refused': (log) =>
    withSession(async (client, _, peer) => {
      client.on('goaway', (code, lastStreamId, data) => log(code, lastStreamId, `${data}`))
      peer.goaway(0, 0, Buffer.from('bye'))
      log(await trace(client.request()))
      return findRefusal(client)
    }),
  'streams wait for their turn': (log) =>
    withSession(
      (client, server) => {
        server.on('stream', (stream) => {
          log('opened', stream.id)
          setTimeout(() => stream.end(`${log('ended', stream.id)}`), 10)
        })
        return Promise.all([1, 2, 3].map(() => trace(client.request()))).then(() => 'done')
      },
      { serverOptions: { settings: { maxConcurrentStreams: 1 } } },
    ),
  'a stream that is not read stalls, and others go on': (log) =>
    withSession(async (client, server) => {
      let isWritten = false
      server.on('stream', (stream, { size }) =>
        stream.end('x'.repeat(size), () => (isWritten ||= size > 1)),
      )
      const large = client.request({ size: 500_000 })
      await sleep(50)
      log(await trace(client.request({ size: 1 })), isWritten)
      return [await trace(large), isWritten]
    }),
  'a window shrinks below what is in flight': () =>
    withSession((client, server, peer) => {
      server.on('stream', (stream) => stream.resume().on('end', () => stream.end('all')))
      const stream = client.request(post)
      stream.write('x'.repeat(20_000))
      setTimeout(() => peer.settings({ initialWindowSize: 1_000 }), 20)
      setTimeout(() => stream.end('x'.repeat(20_000)), 60)
      return trace(stream)
    }),
  'pings and settings': (log) =>
    withSession(async (client, _, peer) => {
      peer.on('ping', (payload) => log(`${payload}`))
      await new Promise((resolve) =>
        client.ping(Buffer.from('12345678'), (error, _, echo) => resolve(log(error, `${echo}`))),
      )
      peer.settings({ maxConcurrentStreams: 5 })
      log((await event(client, 'remoteSettings')).maxConcurrentStreams)
      const cancelled = new Promise((resolve) => client.ping(resolve))
      peer.removeAllListeners('ping')
      client.destroy()
      return [(await cancelled).code, await findRefusal(client)]
    }),
  'idle timeouts': (log) =>
    withSession(async (client, server) => {
      server.on('stream', () => {})
      await new Promise((resolve) => client.request().setTimeout(20, resolve))
      log('stream')
      await new Promise((resolve) => client.setTimeout(20, resolve))
      return client.destroyed
    }),
  'a session closes at both ends': () =>
    withSession(async (client, _, peer) => {
      client.close()
      await Promise.all([event(client, 'close'), event(peer, 'close')])
      return [client, peer].map(({ closed, destroyed }) => [closed, destroyed])
    }),
  'misuse throws': (log) =>
    withSession(async (client, server) => {
      log(await failure(() => client.request({ connection: 'close' })))
      log(await failure(() => client.request({ authorization: ['a', 'b'] })))
      client.request()
      const stream = await event(server, 'stream')
      log(await failure(() => stream.respond({ ':status': 99 })))
      stream.respond()
      return [await failure(() => stream.respond()), await failure(() => stream.sendTrailers({}))]
    }),
  'a response has the context of its request': () =>
    withSession((client, server) => {
      const storage = new AsyncLocalStorage()
      server.on('stream', (stream) => stream.end('a'))
      const call = () =>
        new Promise((resolve) => client.request().on('response', () => resolve(storage.getStore())))
      return Promise.all(['a', 'b'].map((name) => storage.run(name, call)))
    }),
  async 'nothing listens'(log) {
    const server = net.createServer()
    const port = await listening(server)
    await event(server.close(), 'close')
    const client = http2.connect(`http://${host}:${port}`).on('error', ({ code }) => log(code))
    return (await Promise.all([trace(client.request()), event(client, 'close')]))[0]
  },
  async 'the server speaks HTTP/1'() {
    const server = http.createServer()
    const client = http2.connect(`http://${host}:${await listening(server)}`)
    const { code } = await event(client, 'error')
    server.close()
    return code
  },
  async 'the client speaks HTTP/1'() {
    const server = http2.createServer()
    http.get({ host, port: await listening(server) }).on('error', () => {})
    const { code } = await event(server, 'sessionError')
    server.close()
    return code
  },
  'the event request': respondTo(
    async (request, response, log) => {
      const { method, url, httpVersion, scheme, socket } = request
      log(method, url, httpVersion, scheme, socket.remoteAddress.endsWith(host))
      log(request instanceof http2.Http2ServerRequest, response.req === request)
      let body = ''
      await event(
        request.on('data', (chunk) => (body += chunk)),
        'end',
      )
      response.setHeader('A', '1')
      response.appendHeader('a', '2')
      response.setHeader('b', '3')
      response.removeHeader('B')
      log(response.getHeaderNames(), response.hasHeader('A'), response.headersSent)
      response.writeHead(201, { c: 4 }).addTrailers({ d: 5 })
      log(await failure(() => response.setHeader('e', '6')))
      response.end(body)
      log(response.writableEnded)
    },
    (client) => client.request({ ...post, ':path': '/a?b' }).end('body'),
  ),
  'a response that only ends': respondTo((_, response) => response.end(), get),
  'a piped response': respondTo(
    (request, response) => request.pipe(response),
    send('x'.repeat(300_000)),
  ),
  'a response to HEAD': respondTo(
    (_, response) => response.end('ignored'),
    (client) => client.request({ ':method': 'HEAD' }),
  ),
  'a cancelled request': respondTo(
    (_, response) => response.write('b'),
    interrupt((stream) => stream.close(NGHTTP2_CANCEL)),
  ),
}
