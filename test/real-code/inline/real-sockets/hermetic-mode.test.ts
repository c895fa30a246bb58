import { execFile } from 'node:child_process'
import dgram from 'node:dgram'
import { EventEmitter, once } from 'node:events'
import http from 'node:http'
import http2 from 'node:http2'
import net from 'node:net'
import tls from 'node:tls'
import { promisify } from 'node:util'
import workerThreads from 'node:worker_threads'
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest'
import { listClients } from '../../../../src/real-code/inline/real-sockets/clients.ts'
import {
  enterHermeticMode,
  leaveHermeticMode,
} from '../../../../src/real-code/inline/real-sockets/hermetic-mode.ts'
import { runOnce } from '../run-once.ts'

const refusal = 'lightcone/hermetic refused'
const host = '127.0.0.1'
let server: http.Server
let port: number
let url: string
let requests: string[]
let connectionCount: number

beforeEach(async () => {
  requests = []
  connectionCount = 0
  server = http.createServer((request, response) => response.end(`${requests.push(request.url)}`))
  await once(server.on('connection', () => connectionCount++).listen(0, host), 'listening')
  port = server.address().port
  url = `http://${host}:${port}`
})

afterEach(() => {
  leaveHermeticMode()
  server.close().closeAllConnections()
})

test.each([
  ['net', () => once(net.connect(port, host).end('data'), 'connect')],
  ['tls', () => once(tls.connect(port, host), 'connect')],
  ['http', () => once(http.get(url), 'response')],
  ['http2', () => once(http2.connect(url), 'connect')],
  ['fetch', () => fetch(url).catch(({ cause }) => Promise.reject(cause))],
])('a connection of %s fails, and does not reach the server', async (_, connect) => {
  enterHermeticMode('lightcone/hermetic')
  await expect(connect()).rejects.toThrow(`${refusal} a real connection to ${host}:${port}`)
  leaveHermeticMode()
  await once(http.get(url), 'response')
  expect(connectionCount).toBe(1)
})

test('a connection from before the mode sends nothing that a run left in a batch', async () => {
  const socket = net.connect(port, host)
  await once(socket, 'connect')
  enterHermeticMode('lightcone/hermetic')
  const batch = []
  await runOnce(() => batch.push('GET /simulated HTTP/1.1\r\nhost: a\r\n\r\n'))
  await expect(once(socket.end(batch[0]), 'close')).rejects.toThrow(refusal)
  leaveHermeticMode()
  await once(http.get(`${url}/marker`), 'response')
  expect(requests).toEqual(['/marker'])
})

test('an HTTP/2 session from before the mode sends no request', async () => {
  const paths = []
  const other = http2.createServer((request, response) =>
    response.end(`${paths.push(request.url)}`),
  )
  await once(other.listen(0, host), 'listening')
  onTestFinished(() => other.close())
  const session = http2.connect(`http://${host}:${other.address().port}`).on('error', () => {})
  await once(session.request({ ':path': '/real' }).resume(), 'close')
  enterHermeticMode('lightcone/hermetic')
  expect(() => session.request({ ':path': '/simulated' })).toThrow(refusal)
  expect(paths).toEqual(['/real'])
})

test('a datagram is not sent', async () => {
  const socket = dgram.createSocket('udp4')
  onTestFinished(() => socket.close())
  await once(socket.bind(0, host), 'listening')
  const received = once(socket, 'message')
  const send = (text) => promisify(socket.send).call(socket, text, socket.address().port, host)
  enterHermeticMode('lightcone/hermetic')
  await expect(send('simulated')).rejects.toThrow(refusal)
  leaveHermeticMode()
  await send('marker')
  expect(String((await received)[0])).toBe('marker')
})

/** Returns what another process reads from a new server, which calls `greet` for its connection. */
async function readGreeting(greet: (socket: net.Socket) => void, onListening = () => {}) {
  const greeter = net.createServer(greet)
  onTestFinished(() => greeter.close())
  await once(greeter.listen(0, host), 'listening')
  onListening()
  const client = `net.connect(${greeter.address().port}, '${host}').pipe(process.stdout)`
  return (await promisify(execFile)(process.execPath, ['-e', client])).stdout
}

test('a server gets no connection, even if it has listened before the mode', async () => {
  let greetingCount = 0
  const greet = (socket) => socket.end(`hello ${++greetingCount}`)
  expect(await readGreeting(greet, () => enterHermeticMode('lightcone/hermetic'))).toBe('')
  expect(await readGreeting(greet)).toBe('')
  expect(greetingCount).toBe(0)
})

test('a connection that was accepted before the mode sends nothing', async () => {
  const greeting = readGreeting((socket) => {
    enterHermeticMode('lightcone/hermetic')
    socket.end('hello')
  })
  expect(await greeting).toBe('')
})

test('no thread starts, inside or outside a run', async () => {
  enterHermeticMode('lightcone/hermetic')
  const start = () => new workerThreads.Worker('', { eval: true })
  expect(start).toThrow(`${refusal} a thread`)
  await expect(runOnce(start)).rejects.toThrow('started a thread')
})

test('a run is the same as without the mode, and no client is recorded', async () => {
  const body = async (sim) => {
    sim.node('api', () => http.createServer((_, response) => response.end('ok')).listen(80))
    expect(await (await fetch('http://api')).text()).toBe('ok')
  }
  const [{ hash }] = await runOnce(body)
  enterHermeticMode('lightcone/hermetic')
  const client = new (class extends EventEmitter {})()
  expect(await runOnce(body)).toMatchObject([{ hash }])
  expect(listClients().includes(client)).toBe(false)
})

test('a test that waits for a refused client is told so', async () => {
  enterHermeticMode('lightcone/hermetic')
  await once(net.connect(port, host), 'error')
  await expect(runOnce(() => new Promise(() => {}), { budget: 1 })).rejects.toThrow(refusal)
})
