// Posts JSON to each other node by fetch, one request after the other, each to a path of its own.
import { createServer } from 'node:http'
import { hostname } from 'node:os'
import { setTimeout } from 'node:timers/promises'

async function ask(host) {
  for (let count = 0; ;)
    try {
      const options = { method: 'POST', body: JSON.stringify({ count }) }
      count = (await (await fetch(`http://${host}/counts/${count}`, options)).json()).count
    } catch {
      await setTimeout(20)
    }
}

createServer((request, response) => {
  let body = ''
  request.on('data', (bytes) => (body += bytes))
  request.on('end', () => {
    response.setHeader('Content-Type', 'application/json')
    response.end(JSON.stringify({ count: JSON.parse(body).count + 1 }))
  })
}).listen(80)
for (const peer of process.argv.slice(2)) if (peer !== hostname()) ask(peer)
