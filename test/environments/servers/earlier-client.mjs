// Uses a client that was created before lightcone was loaded, in a simulated test and then for real.
// Prints whether its next write was blocked.
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import net from 'node:net'
import { tmpdir } from 'node:os'
import Redis from 'ioredis'
import postgres from 'postgres'

const [library, transport] = process.argv.slice(2)
const ignore = () => {}
const folder = mkdtempSync(`${tmpdir()}/earlier-client-`)
process.on('exit', () => rmSync(folder, { recursive: true }))

function finish(outcome) {
  process.stdout.write(outcome, () => process.exit())
}

const server = net.createServer()
const address = transport === 'unix' ? { path: `${folder}/socket` } : { host: '127.0.0.1', port: 0 }
await once(server.listen(address), 'listening')
address.port = server.address().port

async function openStalledRedis() {
  const client = new Redis({ ...address, protocol: 2 })
  const [socket] = await once(server, 'connection')
  await once(socket, 'readable')
  const reply = (data) => {
    if (data.includes('flushdb')) finish('written')
    socket.write('+OK\r\n'.repeat(String(data).split('*').length - 1))
  }
  return { send: () => client.flushdb(), resume: () => socket.on('data', reply) }
}

function openLazyPostgres() {
  const sql = postgres(address)
  server.on('connection', (socket) => socket.on('data', () => finish('written')))
  return { send: () => sql`truncate orders`, resume: () => sql`select 1`.catch(ignore) }
}

const client = library === 'ioredis' ? await openStalledRedis() : openLazyPostgres()
const { allowRealServers, simulated } = await import('../../../dist/entries/inline.js')
allowRealServers()
await simulated({ seeds: 3, corpus: false }, async (sim) => {
  await sim.sleep(1)
  client.send().catch(ignore)
}).catch(ignore)
process.on('warning', ({ code }) => code === 'LIGHTCONE_BLOCKED_CONNECTION' && finish('blocked'))
client.resume()
