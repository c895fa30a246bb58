// Each way in which real code keeps a run busy, as a program and as an inline node. The notice must
// name the events and the marked line, and the run must keep its hash.

import { createRequire } from 'node:module'
import { join } from 'node:path'
import { constant, ms } from 'lightcone'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { writeProject } from '../../real-code/programs/inline-programs.ts'
import { collectNotices, createTitle } from './notices.ts'

/** Like most HTTP clients, it sends a request some callbacks after the user's call has returned. */
const packages = {
  'node_modules/client/index.js': `const http = require('node:http')
const get = (url) => new Promise((resolve) => http.get(url, (reply) => resolve(reply.resume())))
exports.afterPromise = (url) => Promise.resolve(url).then((it) => it).then(get)
exports.afterTick = (url, done) => process.nextTick(() => get(url).then(done))`,
}

const prelude = `const [net, http, http2, dgram, fs, client] =
  ['node:net', 'node:http', 'node:http2', 'node:dgram', 'node:fs', 'client'].map(require)`

const httpServer = `http.createServer((request, response) =>
  response.writeHead(503).end()).listen(80) // response`

interface Case {
  readonly server?: string
  readonly client: string
  /** For each expected row: its text, and the comment that marks its line. */
  readonly rows: Record<string, string>
  readonly lasts?: number
  readonly onlyAsProgram?: true
}

const cases: Record<string, Case> = {
  'requests on one connection': {
    server: httpServer,
    client: `const ask = () =>
      http.get('http://server/keys/17?a=1', (reply) => reply.resume().on('end', ask)) // request
      ask()`,
    rows: {
      'GET /keys/* (client → server), sent': 'request',
      'HTTP response 503 (server → client), sent': 'response',
    },
  },
  'requests on new connections': {
    server: httpServer,
    client: `const ask = () =>
      http.get('http://server/a', { agent: false }, (reply) => reply.resume().on('end', ask)) // request
      ask()`,
    rows: {
      'GET /a (client → server), sent': 'request',
      'connect to port 80 (client → server), sent': 'request',
    },
  },
  fetch: {
    server: httpServer,
    client: `(async () => { for (;;) {
      const reply = await fetch('http://server/jobs', { method: 'POST' }) // request
      await reply.text() } })()`,
    rows: { 'POST /jobs (client → server), sent': 'request' },
  },
  'a package that sends after a promise': {
    server: httpServer,
    client: `const ask = () => {
      const asked = client.afterPromise('http://server/a') // request
      asked.then(ask) }
      ask()`,
    rows: { 'GET /a (client → server), sent': 'request' },
  },
  'a package that sends after a tick': {
    server: httpServer,
    client: `const ask = () =>
      client.afterTick('http://server/a', ask) // request
      ask()`,
    rows: { 'GET /a (client → server), sent': 'request' },
  },
  'requests to itself': {
    client: `const ask = () => http.get('http://localhost/a') // request
      http.createServer(ask).listen(80, ask)`,
    rows: { 'GET /a (within client), sent': 'request' },
    lasts: ms(5),
  },
  'a protocol over TCP': {
    server: `net.createServer((socket) =>
      socket.on('data', () => socket.write('{"type":"retry"}'))).listen(7) // response`,
    client: `const socket = net.connect(7, 'server')
      const ask = () => socket.write('*1\\r\\n$4\\r\\nPING\\r\\n') // request
      socket.on('connect', ask).on('data', ask)`,
    rows: {
      'PING (client → server), sent': 'request',
      'data retry (server → client), sent': 'response',
    },
  },
  'a reply of Redis that looks like a command': {
    server: `net.createServer((socket) =>
      socket.on('data', () => socket.write('*2\\r\\n$6\\r\\nhunter\\r\\n$3\\r\\nann\\r\\n'))).listen(7) // response`,
    client: `const socket = net.connect(7, 'server')
      const ask = () => socket.write('*2\\r\\n$7\\r\\nHGETALL\\r\\n$6\\r\\nuser:1\\r\\n') // request
      socket.on('connect', ask).on('data', ask)`,
    rows: {
      'HGETALL user:* (client → server), sent': 'request',
      'data (server → client), sent': 'response',
    },
  },
  'a WebSocket message': {
    server: `net.createServer((socket) => socket.on('data', () => socket.write('1'))).listen(7)`,
    client: `const socket = net.connect(7, 'server')
      const ask = () => socket.write(Buffer.from('\\x81\\x10{"type":"baton"}', 'latin1')) // request
      socket.on('connect', ask).on('data', ask)`,
    rows: { 'WebSocket message baton (client → server), sent': 'request' },
  },
  'data that waits behind a blocked write': {
    server: `net.createServer((socket) => socket.resume()).listen(7)`,
    client: `const [socket, chunk] = [net.connect(7, 'server'), Buffer.alloc(300_000)]
      setInterval(() =>
        socket.write(chunk), 1) // request`,
    rows: { 'data (client → server), sent': 'request' },
    lasts: ms(150),
    onlyAsProgram: true,
  },
  'two kinds of message on one connection': {
    server: `net.createServer((socket) => socket.resume()).listen(7)`,
    client: `const socket = net.connect(7, 'server')
      setInterval(() => socket.write('PUT'), 3) // request
      setTimeout(() => setInterval(() => socket.write('GET'), 3), 1) // poll`,
    rows: {
      'data PUT (client → server), sent': 'request',
      'data GET (client → server), sent': 'poll',
    },
  },
  'refused connections': {
    client: `const dial = () =>
      net.connect(9, 'server').on('error', dial) // request
      dial()`,
    rows: { 'connect to port 9 (client → server), sent': 'request' },
  },
  gRPC: {
    server: `http2.createServer().on('stream', (stream) =>
      stream.resume().respond({ ':status': 200 }, { endStream: true })).listen(80) // response`,
    client: `const session = http2.connect('http://server')
      const head = { ':method': 'POST', ':path': '/raft.Raft/Vote', 'content-type': 'application/grpc' }
      const ask = () => session.request(head).on('close', ask).resume().end() // request
      ask()`,
    rows: {
      'raft.Raft/Vote (client → server), sent': 'request',
      'HTTP/2 response (server → client), sent': 'response',
    },
  },
  datagrams: {
    client: `const socket = dgram.createSocket('udp4')
      const ask = () => socket.send('{"type":"gossip"}', 7, 'localhost') // request
      socket.on('message', ask).bind(7, ask)`,
    rows: { 'UDP 7 gossip (within client), sent': 'request' },
    lasts: ms(5),
    onlyAsProgram: true,
  },
  timers: {
    client: `const poll = () =>
      setTimeout(poll, 1) // timer
      poll()`,
    rows: { '(within client), started': 'timer' },
  },
  immediates: {
    client: `let count = 0
      const poll = () => ++count < 600 && setImmediate(poll) // timer
      poll()`,
    rows: { 'setImmediate (within client), started': 'timer' },
  },
  files: {
    client: `let count = 0
      const save = () => ++count < 600 && fs.writeFile('state', 'a', save) // write
      save()`,
    rows: { 'file operation (within client), started': 'write' },
    lasts: ms(3_000),
    onlyAsProgram: true,
  },
}

const latency = constant(ms(1))

describe.each(['program', 'inline node'])('the notice of a slow run (%s)', (kind) => {
  const selected = Object.entries(cases).filter(([, it]) => kind === 'program' || !it.onlyAsProgram)

  it.each(selected)('names %s', { tags: 'slow' }, async (_, { rows, lasts = ms(600), ...code }) => {
    const sources = Object.fromEntries(
      (['server', 'client'] as const).map((node) => [
        `${node}.cjs`,
        `${prelude}\nconst start = () => { ${code[node] ?? ''}\n}\n${kind === 'program' ? 'start()' : 'module.exports = start'}`,
      ]),
    )
    const folder = writeProject({ ...packages, ...sources })
    const [server, client] = Object.keys(sources).map((file) =>
      (kind === 'program' ? program : createRequire(import.meta.url))(join(folder, file)),
    )
    const options = { title: createTitle(), seed: 1, corpus: false, network: { latency } } as const
    const run = () =>
      simulated(options, async (sim) => {
        sim.node('server', server)
        sim.node('client', client)
        await sim.sleep(lasts)
      })

    const { result, notices } = await collectNotices(run)

    for (const [row, mark] of Object.entries(rows))
      expect(notices[0]).toContain(` ${row} at ${findMarkedLine(sources, mark)}\n`)
    const quiet = await collectNotices(run, () => 0)
    expect(quiet.notices).toEqual([])
    expect(result[0].hash).toBe(quiet.result[0].hash)
  })
})

function findMarkedLine(sources: Record<string, string>, mark: string): string {
  const [file, text] = Object.entries(sources).find(([, it]) => it.includes(`// ${mark}`))!
  return `${file}:${text.split('\n').findIndex((line) => line.includes(`// ${mark}`)) + 1}`
}
