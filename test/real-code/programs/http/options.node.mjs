import { AsyncLocalStorage } from 'node:async_hooks'
import dgram from 'node:dgram'
import dns from 'node:dns/promises'
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import net from 'node:net'
import { EOL } from 'node:os'
import { win32 } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { zstdCompressSync } from 'node:zlib'

const host = '127.0.0.1'
const get = async (options) => text((await once(http.get({ host, ...options }), 'response'))[0])

async function withServer(options, use, respond = (_, response) => response.end('plain')) {
  const server = http.createServer(options, respond)
  await once(server.listen(0, host), 'listening')
  console.log(await use(server.address().port, server))
  server.close().closeAllConnections()
}

const storage = new AsyncLocalStorage({ defaultValue: 'guest', name: 'user' })
const read = () => storage.getStore()
console.log(storage.name, read(), storage.run('admin', read), storage.exit(read))
storage.enterWith('admin')
storage.disable()
console.log(read())

for (const isUpgraded of [false, true])
  await withServer({ shouldUpgradeCallback: () => isUpgraded }, (port, server) => {
    server.on('upgrade', (_, socket) => socket.end('HTTP/1.1 400 No\r\n\r\nupgrade'))
    return get({ port, headers: { connection: 'upgrade', upgrade: 'h2c' } })
  })

await withServer({ keepAliveTimeout: 1, keepAliveTimeoutBuffer: 20 }, async (port, server) => {
  const socket = net.connect(port, host).resume()
  socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
  const [accepted] = await once(server, 'connection')
  await once(socket, 'close')
  return accepted.timeout
})

for (const agentKeepAliveTimeoutBuffer of [undefined, 500, 2_000])
  await withServer({ keepAliveTimeout: 2_000 }, async (defaultPort) => {
    const options = { keepAlive: true, timeout: 9_000, defaultPort, agentKeepAliveTimeoutBuffer }
    const agent = new http.Agent(options)
    await get({ agent })
    await setTimeout(1)
    return Object.values(agent.freeSockets).flatMap((list) => list.map(({ timeout }) => timeout))
  })

await withServer(
  { highWaterMark: 7 },
  (port) => get({ port }),
  (request, response) => response.end(`${request.readableHighWaterMark}`),
)

await withServer({}, (defaultPort) => {
  const agent = new https.Agent({ defaultPort })
  agent.createConnection = ({ port }) => net.connect(port, host)
  return once(https.get({ host, agent }), 'response').then(([response]) => text(response))
})

await withServer(
  {},
  async (port) => (await fetch(`http://${host}:${port}`)).text(),
  (_, response) => response.setHeader('content-encoding', 'zstd').end(zstdCompressSync('packed')),
)

const receiver = dgram.createSocket('udp4').bind(0, host)
await once(receiver, 'listening')
const { port } = receiver.address()
const lookup = (name, _, done) =>
  name === 'unknown' ? done(new Error('no such name')) : done(null, host, 4)
const sender = dgram.createSocket({ type: 'udp4', lookup })
console.log(String(await new Promise((done) => sender.send('a', port, 'unknown', done))))
sender.send('sent', port, 'alias')
console.log(String((await once(receiver, 'message'))[0]))
sender.connect(port, 'alias', () => sender.send('connected'))
console.log(String((await once(receiver, 'message'))[0]))
for (const socket of [sender, receiver]) socket.close()

console.log(await dns.lookup(host, { family: 6 }))
console.log(new net.Socket({ readable: false }).readable, win32.matchesGlob('a\\b.js', '**/*.js'))
console.log((await new Blob(['a\r\nb'], { endings: 'native' }).text()) === `a${EOL}b`)
process.emitWarning('careful', { detail: 'more' })
console.log((await once(process, 'warning'))[0].detail)
