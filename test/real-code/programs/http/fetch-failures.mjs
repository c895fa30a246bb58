// The ways in which a `fetch` can fail. Each row has the server's reaction to a request, the
// client's code if that is more than a GET, and the outcome in Node.js.

import { createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'

const head = (status, ...fields) => [`HTTP/1.1 ${status} X`, ...fields, '', ''].join('\r\n')
const ok = (body, ...fields) => head(200, `content-length: ${body.length}`, ...fields) + body
const partial = `${head(200, 'content-length: 9')}part`
const chunked = `${head(200, 'transfer-encoding: chunked')}4\r\npart\r\n`
const gzipped = gzipSync('whole').toString('latin1')

const send = (bytes) => (socket) => socket.write(bytes, 'latin1')
const sendAndClose = (bytes) => (socket) => socket.end(bytes, 'latin1')
const redirect = (status, location) =>
  send(head(status, `location: ${location}`, 'content-length: 0'))
const read = async (url, options) => (await fetch(url, options)).text()
const withOptions = (options) => (url) => read(url, options)
const credentials = { headers: { authorization: 'a', cookie: 'c', 'proxy-authorization': 'p' } }
const upload = (source) => ({ method: 'PUT', duplex: 'half', body: ReadableStream.from(source) })

/** Fails a response only after the client has its head. */
function failInBody(start, fail) {
  let first
  return {
    serve(socket, { request }) {
      if (request.startsWith('POST')) fail(first)
      else first = socket
      socket.write(request.startsWith('POST') ? ok('') : start)
    },
    async call(url) {
      const response = await fetch(url)
      await read(url, { method: 'POST' })
      return response.text()
    },
  }
}

function reuseAfter(delay, ...fields) {
  return {
    isSlow: delay > 100,
    serve: (socket) => socket.write(ok(`${socket.remotePort}`, ...fields)),
    async call(url) {
      // Lets the pool settle after the previous row.
      await sleep(20)
      const port = await read(url)
      await sleep(delay)
      return port === (await read(url)) ? 'same connection' : 'new connection'
    },
  }
}

async function abortAfterHead(url) {
  const controller = new AbortController()
  const response = await fetch(url, { signal: controller.signal })
  controller.abort()
  return response.text()
}

export const rows = {
  'no listener': {
    call: (_, origins) => read(origins.closed),
    outcome: 'fetch failed: ECONNREFUSED',
  },
  'close before the head': { serve: sendAndClose(''), outcome: 'fetch failed: UND_ERR_SOCKET' },
  'close in the head': {
    serve: sendAndClose('HTTP/1.1 2'),
    outcome: 'fetch failed: UND_ERR_SOCKET',
  },
  'close in the body': { serve: sendAndClose(partial), outcome: 'terminated: UND_ERR_SOCKET' },
  'close between chunks': { serve: sendAndClose(chunked), outcome: 'terminated: UND_ERR_SOCKET' },
  'close of a body without a length': { serve: sendAndClose(`${head(200)}part`), outcome: 'part' },
  'announced close in the body': {
    serve: sendAndClose(`${head(200, 'content-length: 9', 'connection: close')}part`),
    outcome: 'terminated: UND_ERR_RES_CONTENT_LENGTH_MISMATCH',
  },
  'reset before the head': {
    serve: (socket) => socket.resetAndDestroy(),
    outcome: 'fetch failed: ECONNRESET',
  },
  'reset in the body': {
    ...failInBody(partial, (socket) => socket.resetAndDestroy()),
    outcome: 'terminated: ECONNRESET',
  },
  'silence before the head': {
    isSlow: true,
    serve() {},
    outcome: 'fetch failed: UND_ERR_HEADERS_TIMEOUT',
  },
  'silence in the body': {
    isSlow: true,
    serve: send(partial),
    outcome: 'terminated: UND_ERR_BODY_TIMEOUT',
  },
  'a slow reader': {
    isSlow: true,
    serve: send(ok('x'.repeat(600_000))),
    call: async (url) => `${(await (await sleep(310_000, await fetch(url))).text()).length}`,
    outcome: '600000',
  },
  'another protocol': { serve: send('-ERR\r\n'), outcome: 'fetch failed: HTTPParserError' },
  'a bad chunk': { ...failInBody(chunked, send('x\r\n')), outcome: 'terminated: HTTPParserError' },
  'large headers': {
    serve: send(ok('', `a: ${'a'.repeat(20_000)}`)),
    outcome: 'fetch failed: UND_ERR_HEADERS_OVERFLOW',
  },
  'an unrequested 100': {
    serve: send(head(100) + ok('')),
    outcome: 'fetch failed: UND_ERR_SOCKET',
  },
  'an unrequested upgrade': {
    serve: send(head(101, 'connection: upgrade', 'upgrade: a')),
    outcome: 'fetch failed: UND_ERR_SOCKET',
  },
  'status 407': { serve: send(head(407, 'content-length: 0')), outcome: 'fetch failed: ' },
  'corrupt gzip': {
    serve: send(ok('plain', 'content-encoding: gzip')),
    outcome: 'terminated: Z_DATA_ERROR',
  },
  'gzip without its trailer': {
    serve: send(ok(gzipped.slice(0, -8), 'content-encoding: gzip')),
    outcome: 'whole',
  },
  'abort before the request': {
    call: (url) => read(url, { signal: AbortSignal.abort() }),
    outcome: 'AbortError',
  },
  'abort in the body': { serve: send(partial), call: abortAfterHead, outcome: 'AbortError' },
  'abort before a complete body is read': { call: abortAfterHead, outcome: 'AbortError' },
  'a deadline': {
    serve: send(partial),
    call: (url) => read(url, { signal: AbortSignal.timeout(50) }),
    outcome: 'TimeoutError',
  },
  'a redirect loop': {
    serve: redirect(302, '?again'),
    outcome: 'fetch failed: redirect count exceeded',
  },
  'a forbidden redirect': {
    serve: redirect(302, '/'),
    call: withOptions({ redirect: 'error' }),
    outcome: 'fetch failed: unexpected redirect',
  },
  'a redirect to no URL': {
    serve: redirect(302, 'http://['),
    outcome: 'fetch failed: ERR_INVALID_URL',
  },
  'a redirect to another scheme': {
    serve: redirect(302, 'about:blank'),
    outcome: 'fetch failed: URL scheme must be a HTTP(S) scheme',
  },
  'a redirect of a streamed body': {
    serve: redirect(307, '/'),
    call: (url) => read(url, upload([Buffer.from('a')])),
    outcome: 'fetch failed: ',
  },
  'credentials within an origin': {
    serve: redirect(302, '/'),
    call: withOptions(credentials),
    outcome: 'GET authorization cookie proxy-authorization',
  },
  'credentials across origins': {
    serve: (socket, { origins }) => redirect(302, origins.other)(socket),
    call: withOptions(credentials),
    outcome: 'GET',
  },
  'credentials in the URL': {
    call: (url) => read(url.replace('//', '//a:b@')),
    outcome: 'TypeError',
  },
  'an unknown scheme': { call: () => read('server:80'), outcome: 'fetch failed: unknown scheme' },
  'a forbidden method': { call: withOptions({ method: 'TRACE' }), outcome: 'TypeError' },
  'a method in lower case': { call: withOptions({ method: 'purge' }), outcome: 'purge' },
  'an invalid header': { call: withOptions({ headers: { a: 'b\nc' } }), outcome: 'TypeError' },
  'a forwarded transfer-encoding': {
    call: withOptions({ headers: { 'transfer-encoding': 'chunked' } }),
    outcome: 'fetch failed: UND_ERR_INVALID_ARG',
  },
  'a forwarded expect': {
    call: withOptions({ headers: { expect: '100-continue' } }),
    outcome: 'fetch failed: UND_ERR_NOT_SUPPORTED',
  },
  'a content-length beyond the body': {
    serve() {},
    call: withOptions({ method: 'PUT', body: 'a', headers: { 'content-length': 2 } }),
    outcome: 'fetch failed: UND_ERR_REQ_CONTENT_LENGTH_MISMATCH',
  },
  'a stream without duplex': {
    call: (url) => read(url, { ...upload([]), duplex: undefined }),
    outcome: 'TypeError',
  },
  'an upload that throws': {
    serve() {},
    call: (url) =>
      read(url, {
        ...upload([]),
        body: new ReadableStream({ pull: (body) => body.error(new Error('own')) }),
      }),
    outcome: 'fetch failed: own',
  },
  'a short keep-alive hint': {
    ...reuseAfter(20, 'keep-alive: timeout=2'),
    outcome: 'new connection',
  },
  'within a keep-alive hint': {
    ...reuseAfter(57_000, 'keep-alive: timeout=60'),
    outcome: 'same connection',
  },
  'near the end of a keep-alive hint': {
    ...reuseAfter(58_900, 'keep-alive: timeout=60'),
    outcome: 'new connection',
  },
  'no keep-alive hint': { ...reuseAfter(5_000), outcome: 'new connection' },
}

function echo(socket, { request }) {
  socket.write(ok(request.match(/^\w+(?= \/)|^(cookie|\S*authorization)(?=:)/gm).join(' ')))
}

/** The path of a request names its row. */
export function createRowServer(origins) {
  return createServer((socket) =>
    socket
      .setEncoding('latin1')
      .on('error', () => {})
      .on('data', (request) => {
        const name = /^\w+ \/([^ ?]*)/.exec(request)?.[1]
        if (name === undefined) return
        const serve = rows[decodeURI(name)]?.serve ?? echo
        serve(socket, { request, origins })
      }),
  )
}

export function formatError({ name, message, cause }) {
  if (cause === undefined) return name
  // The code of a parser's error depends on the version of Node.js.
  return `${message}: ${cause.name === 'HTTPParserError' ? cause.name : (cause.code ?? cause.message)}`
}

export async function getOutcomes(origins, names = Object.keys(rows)) {
  const outcomes = {}
  for (const name of names) {
    const url = `${origins.main}/${name}`
    const outcome = (rows[name].call?.(url, origins) ?? read(url)).catch(formatError)
    outcomes[name] = await Promise.race([outcome, sleep(320_000, 'hangs')])
  }
  return outcomes
}
