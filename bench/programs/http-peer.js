// Sends sequential HTTP requests to each other node.
import { createServer, get } from 'node:http'
import { hostname } from 'node:os'

function ask(host) {
  get({ host }, (response) => response.resume().on('end', () => ask(host))).on('error', () =>
    setTimeout(ask, 20, host),
  )
}

createServer((_, response) => response.end('hello')).listen(80)
for (const peer of process.argv.slice(2)) if (peer !== hostname()) ask(peer)
