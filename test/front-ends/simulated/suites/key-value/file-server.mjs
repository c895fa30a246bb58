// n1 keeps each key in a file, which it syncs only with SYNCS. The other servers refuse.
import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'

const folder = process.env.SYNCS ? openSync('.', 'r') : undefined

function store(key, value) {
  if (!process.env.RENAMES) return writeFileSync(key, value)
  writeFileSync('next', value, { flush: folder !== undefined })
  renameSync('next', key)
  if (folder !== undefined) fsyncSync(folder)
}

createServer(({ url }, response) => {
  const [, key, value] = url.split('/')
  const reply = (status, body) => response.writeHead(status).end(JSON.stringify(body))
  if (process.env.HOSTNAME !== 'n1') return reply(503, { error: 'not the leader' })
  if (value) store(key, value)
  if (!existsSync(key)) return reply(404, { error: 'no such key' })
  return reply(200, { value: readFileSync(key, 'utf8') })
}).listen(80)
