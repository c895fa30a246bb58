// Prints what the client in its argument makes of each kind of reply, as one line of JSON.

import { once } from 'node:events'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { setTimeout as sleep } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { httpClients } from './http-clients.mjs'

const TIMEOUT_MS = 1_000

const replies = {
  whole: (response) => response.end('whole'),
  chunked(response) {
    response.write('chun')
    response.end('ked')
  },
  compressed: (response) => response.setHeader('content-encoding', 'gzip').end(gzipSync('small')),
  cut: (response) => response.write('a', () => setTimeout(() => response.destroy(), 50)),
  cutShortOfLength: (response) => replies.cut(response.setHeader('content-length', 2)),
  stalled() {},
  stalledInBody: (response) => response.write('a'),
}

let connectionCount = 0
const server = createServer((request, response) => replies[request.url.slice(1)](response))
server.on('connection', () => connectionCount++)
await once(server.listen(0, '127.0.0.1'), 'listening')

const name = process.argv[2]
const client = httpClients[name](createRequire(import.meta.url)(name), TIMEOUT_MS)
const get = (reply) =>
  client(`http://127.0.0.1:${server.address().port}/${reply}`).catch((error) => ({
    error: error.code ?? error.type ?? error.message,
  }))

const results = {}
for (const reply of ['whole', 'chunked', 'whole']) {
  await get(reply)
  await sleep(20)
}
results.connectionsForThreeRequests = connectionCount
await sleep(TIMEOUT_MS * 1.5)
results.afterIdleTimeout = [await get('whole'), connectionCount]
results.concurrent = await Promise.all(Array.from({ length: 5 }, () => get('chunked')))
for (const reply of Object.keys(replies)) results[reply] = await get(reply)
console.log(JSON.stringify(results))
server.close().closeAllConnections()
