// What packages do when they extend or inspect the classes of `http` and `net`.
import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import net from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { each, event, host, listening } from '../cases.mjs'

const routes = {
  '/whole': (_, response) => response.end('a'),
  '/chunked': (_, response) => {
    response.write('a')
    response.end('b')
  },
  '/cut': (_, response) => response.write('a', () => response.destroy()),
  '/echo': async (request, response) => response.end(await text(request)),
  '/heartbeat': (_, response) => {
    let beats = 0
    response.setTimeout(20, () => (++beats < 3 ? response.write('.') : response.end()))
  },
  '/slow': (_, response) => setTimeout(() => response.end(), 300),
  '/unframed': (_, response) => {
    response.useChunkedEncodingByDefault = false
    routes['/chunked'](_, response)
  },
}
const serve = () =>
  listening(http.createServer((request, response) => routes[request.url](request, response)))
const [port, otherPort] = [await serve(), await serve()]
const send = (options) => http.get({ host, port, path: '/whole', ...options })
const receive = async (request) => (await once(request, 'response'))[0]
const get = async (options) => text(await receive(send(options)))
/** Returns the socket, once the agent has it back. */
const getAndFree = async (agent) => (await Promise.all([event(agent, 'free'), get({ agent })]))[0]
const countLists = (agent) =>
  [agent.sockets, agent.freeSockets, agent.requests].map(
    (lists) => Object.values(lists).flat().length,
  )

/** Says whether a request emits `timeout` before its slow response. */
async function timesOut(options, prepare = () => {}) {
  let hasTimedOut = false
  const request = send({ path: '/slow', ...options }).on('timeout', () => (hasTimedOut = true))
  prepare(request)
  await text(await receive(request))
  return hasTimedOut
}

await each({
  async "only http.Agent applies a request's timeout (tunnel, https-proxy-agent 5)"() {
    const connect = () => net.connect(port, host)
    const foreign = { addRequest: (request) => request.onSocket(connect()) }
    const ignoring = (options) =>
      Object.assign(new http.Agent(options), { createConnection: connect })
    const queueing = new http.Agent({ keepAlive: true, maxSockets: 1 })
    const reusing = new http.Agent({ keepAlive: true })
    await getAndFree(reusing)
    const timeout = 30
    const outcomes = {
      foreign: timesOut({ timeout, agent: foreign }),
      foreignWithMethod: timesOut({ agent: foreign }, (request) => request.setTimeout(timeout)),
      noAgent: timesOut({ timeout, createConnection: connect }),
      noAgentWithOptions: timesOut({ timeout, createConnection: net.connect }),
      ownConnection: timesOut({ timeout, agent: ignoring() }),
      sameAsAgent: timesOut({ timeout, agent: ignoring({ timeout }) }),
      first: timesOut({ agent: queueing }),
      queued: timesOut({ timeout, agent: queueing }),
      reused: timesOut({ timeout, agent: reusing }),
    }
    return [Object.keys(outcomes), await Promise.all(Object.values(outcomes))]
  },
  "a request emits its socket's timeout only if it or its agent has one"() {
    const setOnSocket = (request) => request.on('socket', (socket) => socket.setTimeout(30))
    return Promise.all([
      timesOut({ agent: new http.Agent() }, setOnSocket),
      timesOut({ agent: new http.Agent({ timeout: 5_000 }) }, setOnSocket),
      timesOut({ agent: new http.Agent(), timeout: 5_000 }, setOnSocket),
    ])
  },
  async 'the calls of the methods that a subclass overrides'(see) {
    class Logging extends http.Agent {}
    const methods = 'addRequest createSocket removeSocket keepSocketAlive reuseSocket'
    for (const name of methods.split(' '))
      Logging.prototype[name] = function (...args) {
        see(name)
        return http.Agent.prototype[name].apply(this, args)
      }
    const agent = new Logging({ keepAlive: true })
    for (const _ of [1, 2]) {
      await getAndFree(agent)
      see(countLists(agent))
    }
    await event(Object.values(agent.freeSockets)[0][0].destroy(), 'close')
    return [countLists(agent), agent.totalSocketCount, Object.keys(agent.freeSockets)]
  },
  async 'a socket that a subclass lists counts towards maxSockets (agent-base)'(see) {
    const agent = new http.Agent({ maxSockets: 1 })
    const placeholder = new net.Socket()
    agent.sockets[agent.getName({ host, port })] = [placeholder]
    const reply = get({ agent })
    see(countLists(agent))
    agent.removeSocket(placeholder, { host, port })
    return reply
  },
  'destroy() closes a socket that a subclass lists'() {
    const agent = new http.Agent()
    agent.sockets.other = [new net.Socket()]
    agent.destroy()
    return agent.sockets.other[0].destroyed
  },
  async 'a subclass can empty the queue'() {
    const agent = new http.Agent({ maxSockets: 1, keepAlive: true })
    const first = getAndFree(agent)
    send({ agent })
    delete agent.requests[agent.getName({ host, port })]
    await first
    return countLists(agent)
  },
  async 'createSocket gets options for net.connect (@npmcli/agent)'(see) {
    class Direct extends http.Agent {
      createSocket(_request, options, done) {
        see(Boolean(options.path), Boolean(options.signal), options.custom)
        done(null, net.connect(options))
      }
    }
    return get({ agent: new Direct({ custom: 1 }), signal: new AbortController().signal })
  },
  async "an agent's socketPath applies to its requests"() {
    const server = http.createServer(routes['/chunked']).listen('agent.sock').unref()
    await event(server, 'listening')
    return get({ agent: new http.Agent({ socketPath: 'agent.sock' }) })
  },
  async 'removeSocket drops an idle socket only once it is destroyed (agentkeepalive)'(see) {
    const agent = new http.Agent({ keepAlive: true })
    const socket = await getAndFree(agent)
    agent.removeSocket(socket, { host, port })
    see(countLists(agent))
    agent.removeSocket(socket.destroy(), { host, port })
    see(countLists(agent), agent.totalSocketCount)
    await event(socket, 'close')
    return [agent.totalSocketCount, await get({ agent })]
  },
  async 'a closed connection makes room for another origin'() {
    const agent = new http.Agent({ maxTotalSockets: 1 })
    return Promise.all([get({ agent }), get({ agent, port: otherPort })])
  },
  async 'a closed connection makes room for only one that connects later'() {
    const agent = new http.Agent({ maxTotalSockets: 1 })
    let connectingCount = 0
    let connectingCountMax = 0
    const first = get({ agent })
    agent.createConnection = (options, done) => {
      connectingCountMax = Math.max(connectingCountMax, ++connectingCount)
      setTimeout(() => {
        connectingCount--
        done(null, net.connect(options))
      }, 5)
    }
    await Promise.all([first, get({ agent }), get({ agent, port: otherPort })])
    return connectingCountMax
  },
  async "requests for two hosts share the connection to an agent's own host"(see) {
    const agent = new http.Agent({ keepAlive: true, host, port })
    for (const name of ['a.invalid', 'b.invalid']) {
      await Promise.all([event(agent, 'free'), get({ agent, host: name, port: otherPort })])
      see(countLists(agent))
    }
  },
  async 'a socket has its request while it is being freed (agentkeepalive)'() {
    const agent = new http.Agent({ keepAlive: true })
    let whenIdle
    agent.on('free', (socket) => (whenIdle = socket._httpMessage))
    const request = send({ agent })
    const socket = await event(request, 'socket')
    const duringFree = new Promise((resolve) =>
      socket.prependOnceListener('free', () => resolve(socket._httpMessage === request)),
    )
    await text(await receive(request))
    return [await duringFree, whenIdle === null]
  },
  "an https request tells its agent the protocol, by an option or Node's stack"() {
    let isSecure
    const addRequest = (_, { protocol }) => {
      isSecure = protocol === 'https:' || new Error().stack.includes('node:https:')
    }
    https.request({ host, port, agent: { addRequest } })
    return isSecure
  },
  async 'only an incomplete chunked response leaves a data listener (node-fetch 2)'(see) {
    for (const agent of [new http.Agent({ keepAlive: true }), false])
      for (const path of ['/chunked', '/chunked', '/cut']) {
        const request = send({ agent, path })
        const response = await receive(request)
        await event(response.on('error', () => {}).resume(), 'close')
        see(path, response.complete, request.socket.listenerCount('data'))
      }
  },
  async 'the callback of setTimeout runs at every timeout of a response'() {
    return get({ path: '/heartbeat' })
  },
  async 'an agent rewrites a head that is queued (http-proxy-agent)'(see) {
    class Rewriting extends http.Agent {
      async createSocket(request, options, done) {
        await sleep(5)
        request._header = null
        request.path = '/echo'
        request._implicitHeader()
        const [first] = request.outputData
        first.data = request._header + first.data.slice(first.data.indexOf('\r\n\r\n') + 4)
        super.createSocket(request, options, done)
      }
    }
    for (const chunks of [['é'], ['first ', 'last']]) {
      const options = { host, port, path: '/whole', method: 'POST', agent: new Rewriting() }
      const request = http.request(options)
      for (const chunk of chunks.slice(0, -1)) request.write(chunk)
      see(await text(await receive(request.end(chunks.at(-1)))))
    }
  },
  async "a socket that is not writable replays a proxy's refusal (https-proxy-agent)"() {
    const socket = new net.Socket({ writable: false })
    const request = send({ createConnection: () => socket })
    request.on('socket', () => {
      socket.push('HTTP/1.1 407 Refused\r\nContent-Length: 2\r\n\r\nno')
      socket.push(null)
    })
    const response = await receive(request)
    return [response.statusCode, await text(response)]
  },
  async 'a response leads to the path of its request (form-data)'() {
    const response = await receive(send())
    return [response.client._httpMessage.path, await text(response)]
  },
  async 'a response without framing ends with its connection'() {
    const response = await receive(send({ path: '/unframed' }))
    const { connection, 'transfer-encoding': coding } = response.headers
    return [connection, coding, await text(response)]
  },
  async 'a response is collected by an object in place of a socket (serverless-http)'() {
    const chunks = []
    const response = new http.ServerResponse({ method: 'GET' })
    Object.assign(response, { useChunkedEncodingByDefault: false, _header: '' })
    const ignore = () => {}
    const write = (data, _encoding, done) => {
      chunks.push(Buffer.from(data))
      done?.()
      return true
    }
    const socket = { _writableState: {}, writable: true, on: ignore, cork: ignore, uncork: ignore }
    response.assignSocket({ ...socket, write })
    const wasSent = response.headersSent
    response.setHeader('a', 'b').write(Buffer.from([0xff]))
    await new Promise((resolve) => response.end('é', resolve))
    const [head, ...body] = chunks
    return [wasSent, `${head}`.endsWith('\r\n\r\n'), Buffer.concat(body).toString('hex')]
  },
  'a subclass of IncomingMessage sets its headers (serverless-express)'() {
    const request = new http.IncomingMessage({})
    const lines = ['Accept', 'a', 'accept', 'b', 'Host', 'c']
    request._addHeaderLines(lines, lines.length)
    return [request.headers, request.rawHeaders]
  },
  "an application's data in a request's client leaves its socket"() {
    const request = Object.assign(new http.IncomingMessage({ id: 1 }), { client: 'alice' })
    return [request.client, request.socket.id, request.constructor === http.IncomingMessage]
  },
  async 'a dispatcher delegates to the global one (@google/genai)'(see) {
    const dispatch = (options, handler) =>
      globalThis[Symbol.for('undici.globalDispatcher.1')].dispatch(
        { ...options, headersTimeout: 0, bodyTimeout: 0 },
        handler,
      )
    const options = { method: 'POST', duplex: 'half', dispatcher: { dispatch } }
    for (const path of ['/echo', '/chunked', '/cut'])
      for (const body of ['text', new Blob(['stream']).stream()])
        see(
          await fetch(`http://${host}:${port}${path}`, { ...options, body })
            .then((response) => response.text())
            .catch((error) => error.name),
        )
  },
})
// Idle connections would keep Node running until the servers time them out.
process.exit(0)
