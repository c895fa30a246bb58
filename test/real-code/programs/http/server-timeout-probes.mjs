// A server's timeouts for requests, made short enough for Node.js.

import http from 'node:http'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { host, listening } from '../cases.mjs'

const timeouts = { headersTimeout: 600, requestTimeout: 1_800, connectionsCheckingInterval: 50 }
const start = 'POST / HTTP/1.1\r\nHost: a\r\n'
const head = `${start}Content-Length: 2\r\n\r\n`
const whole = `${head}ab`

/**
 * Sends the strings, and waits for the numbers, in ms. Returns the status lines, the server's
 * events, and whether the connection is closed by then.
 */
async function converse(steps, prepare = () => {}) {
  const events = []
  const server = http.createServer(timeouts, (request, response) =>
    request
      .on('error', ({ code }) => events.push(code))
      .on('end', () => request.headers.hold || response.end())
      .resume(),
  )
  const socket = net.connect(await listening(server), host)
  prepare(server, events)
  let received = ''
  socket.on('data', (bytes) => (received += bytes)).on('error', () => {})
  for (const step of steps) await (typeof step === 'string' ? socket.write(step) : sleep(step))
  const outcome = [received.match(/HTTP\/1.1 .*/g), [...events], socket.destroyed]
  socket.destroy()
  server.close()
  return outcome
}

const set = (options) => (server) => Object.assign(server, options)

const conversations = {
  silence: [[1_200]],
  'unfinished headers': [[start, 1_200]],
  'a slow body': [[head, 1_200, 'ab', 1_200]],
  'a body that never ends': [[head, 1_200, 'a', 1_200]],
  'an idle connection': [[whole, 2_400, whole, 500]],
  'a second request': [[whole, 1_200, start, 100, 'Content-Length: 0\r\n\r\n', start, 1_200]],
  'a slow response': [[`${start}Hold: 1\r\n\r\n`, 2_400]],
  'no limits': [[start, 2_400], set({ headersTimeout: 0, requestTimeout: 0 })],
  'only requestTimeout': [[start, 2_400], set({ headersTimeout: 0 })],
  'only headersTimeout': [[head, 2_400], set({ requestTimeout: 0 })],
  'an infinite limit': [[head, 1_200], set({ requestTimeout: Infinity })],
  'swapped limits': [[head, 1_200], set({ headersTimeout: 1_800, requestTimeout: 600 })],
  'a closed server': [
    [head, 500, 'a', 1_900],
    (server) => server.on('request', () => server.close()),
  ],
  'a listener for clientError': [
    [start, 2_400],
    (server, events) => server.on('clientError', ({ code, message }) => events.push(code, message)),
  ],
  'an upgrade': [
    [`${start}Connection: upgrade\r\nUpgrade: a\r\n\r\n`, 2_400],
    (server) => server.on('upgrade', (_, socket) => socket.on('end', () => socket.end()).resume()),
  ],
}

export const serverTimeoutProbes = {
  async "a server's timeouts"() {
    const entries = Object.entries(conversations)
    return Promise.all(entries.map(async ([name, args]) => [name, ...(await converse(...args))]))
  },
}
