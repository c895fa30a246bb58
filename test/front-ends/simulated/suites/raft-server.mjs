// Serves a Raft log on a port of localhost, where it also expects its peers.
import fs from 'node:fs'
import http from 'node:http'
import { RaftLog } from './raft-log.mjs'

const { HOSTNAME: id, NODES, BUG: bug } = process.env
const getPort = (node) => 3000 + Number(node.slice(1))

async function call(peer, method, request) {
  const options = {
    method: 'POST',
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(200),
  }
  return (await fetch(`http://localhost:${getPort(peer)}/${method}`, options)).json()
}

function save(state) {
  const file = fs.openSync('state.tmp', 'w')
  fs.writeSync(file, JSON.stringify(state))
  fs.fsyncSync(file)
  fs.renameSync('state.tmp', 'state.json')
  fs.fsyncSync(file)
  fs.closeSync(file)
}

const saved = fs.existsSync('state.json') && JSON.parse(fs.readFileSync('state.json', 'utf8'))
const peers = NODES.split(',').filter((node) => node !== id)
const log = new RaftLog({ id, peers, call, save, saved, bug })

http
  .createServer((request, response) => {
    let body = ''
    request.on('data', (chunk) => (body += chunk))
    request.on('end', async () =>
      response.end(JSON.stringify(await log[request.url.slice(1)](JSON.parse(body)))),
    )
  })
  .listen(getPort(id), 'localhost')
