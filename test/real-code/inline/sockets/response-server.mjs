// n1 serves a store, and the others refuse. STYLE says how they respond.
import { createServer } from 'node:http'
import { gzipSync } from 'node:zlib'

const { HOSTNAME, STYLE } = process.env
const values = new Map()

const styles = {
  whole: (response, body) => response.end(body),
  closing: (response, body) => response.setHeader('connection', 'close').end(body),
  marked: (response, body) => response.end(`\ufeff${body}`),
  large: (response, body) => response.end(body.padEnd(20_000)),
  compressed: (response, body) =>
    response.setHeader('content-encoding', 'gzip').end(gzipSync(body)),
  chunked(response, body) {
    response.write(body.slice(0, 2))
    setTimeout(() => response.end(body.slice(2)), 3)
  },
  broken(response, body) {
    if (response.statusCode === 200) return response.end(body)
    response.write(body)
    setTimeout(() => response.destroy(), 3)
  },
}

createServer(async (request, response) => {
  let value = ''
  for await (const chunk of request) value += chunk
  const { pathname, searchParams } = new URL(request.url, 'http://n1')
  if (HOSTNAME !== 'n1') {
    response.statusCode = Number(STYLE) || 503
    response.setHeader('location', `http://n1${request.url}`)
  } else if (request.method !== 'GET') values.set(pathname, searchParams.get('value') ?? value)
  const respond = styles[STYLE] ?? styles.whole
  respond(response, JSON.stringify(values.get(pathname) ?? null))
}).listen(80)
