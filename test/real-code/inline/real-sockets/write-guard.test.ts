import { EventEmitter, once } from 'node:events'
import http from 'node:http'
import http2 from 'node:http2'
import net, { type AddressInfo, type Socket } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import tls from 'node:tls'
import { simulated } from 'lightcone/inline'
import { describe, expect, onTestFinished, test } from 'vitest'
import { runInSlices } from '../../../../src/front-ends/simulated/scheduling/time-slices.ts'
import { refuseRealClients } from '../../../../src/real-code/inline/real-sockets/real-client-check.ts'
import { listConnections } from '../../../../src/real-code/inline/real-sockets/write-guard.ts'
import { runOnce } from '../run-once.ts'
import { createScriptProject } from './script-project.ts'

const refusal = /from outside the run, which|a socket from outside the run/

type Behavior = 'greets' | 'is silent' | 'hangs up'

/** A real server, which greets each client and acknowledges its data. */
async function startServer(behavior: Behavior = 'greets') {
  const sockets: Socket[] = []
  const listener = net.createServer((socket) => {
    sockets.push(socket.on('error', () => {}))
    socket.on('data', (data) => {
      server.received += data
      socket.write('ok')
    })
    if (behavior === 'hangs up') socket.destroy()
    if (behavior === 'greets') socket.write('hello')
  })
  await once(listener.listen(0, '127.0.0.1'), 'listening')
  const server = {
    listener,
    received: '',
    isStopped: false,
    connect: () => net.connect(port, '127.0.0.1').on('error', () => {}),
    dropClients: () => sockets.splice(0).map((socket) => socket.destroy()),
    recover() {
      behavior = 'greets'
      for (const socket of sockets) socket.write('hello')
    },
    waitForDiscardedWrite: () =>
      expect
        .poll(() =>
          listConnections().some(
            ({ address, group }) => address.endsWith(`:${port}`) && group.hasWarned,
          ),
        )
        .toBe(true),
    /** Shows that new connections work, and that nothing else has arrived. */
    async expectNoWrites() {
      net.connect(port, '127.0.0.1').resume().end('marker')
      await expect.poll(() => server.received).toContain('marker')
      expect(server.received).toBe('marker')
    },
  }
  const { port } = listener.address() as AddressInfo
  onTestFinished(() => {
    server.isStopped = true
    server.dropClients()
    listener.close()
  })
  return server
}

type Server = Awaited<ReturnType<typeof startServer>>

/** Connects on demand, queues commands until it is greeted, and reconnects. */
const defineClient = (Base: new () => object) =>
  class extends Base {
    readonly #queue: string[] = []
    readonly #connect: () => Socket | null
    #socket: Socket | null = null
    #isReady = false

    constructor(server: Server) {
      super()
      this.#connect = () => (server.isStopped ? null : server.connect())
    }

    open(): this {
      this.#socket = this.#connect()
      this.#socket?.on('data', () => this.#flush())
      this.#socket?.on('close', async () => {
        this.#isReady = false
        await sleep(20)
        this.open()
      })
      return this
    }

    send(command: string): void {
      this.#queue.push(command)
      if (this.#socket === null) this.open()
      if (this.#isReady) this.#flush()
    }

    #flush(): void {
      this.#isReady = true
      for (; this.#queue.length > 0; this.#queue.shift()) this.#socket!.write(this.#queue[0]!)
    }
  }

const EmitterClient = defineClient(EventEmitter)
const PlainClient = defineClient(Object)

describe.each([
  ['an event emitter', EmitterClient],
  ['a plain object', PlainClient],
])('a real client that is %s', (_, Client) => {
  test('is refused while connecting, and sends nothing after reconnecting', {
    tags: 'slow',
  }, async () => {
    const server = await startServer()
    const client = new Client(server).open()
    await expect(runOnce(() => client.send('flush'))).rejects.toThrow(refusal)
    server.dropClients()
    await once(server.listener, 'connection')
    client.send('flush again')
    await server.waitForDiscardedWrite()
    await server.expectNoWrites()
  })

  test.each(['is silent', 'hangs up'] as const)(
    'sends nothing that it queued for a server that %s',
    { tags: 'slow' },
    async (behavior) => {
      const server = await startServer(behavior)
      const client = new Client(server).open()
      const outcome = await runOnce(() => client.send('flush')).then(() => 'passes', String)
      expect(outcome).toMatch(Client === EmitterClient ? refusal : 'passes')
      server.recover()
      await server.waitForDiscardedWrite()
      await server.expectNoWrites()
    },
  )

  test('sends nothing that it queued before its first connection', { tags: 'slow' }, async () => {
    const server = await startServer()
    const client = new Client(server)
    const outcome = await runOnce(() => client.send('flush')).then(() => 'passes', String)
    expect(outcome).toMatch(Client === EmitterClient ? refusal : 'passes')
    client.open()
    await server.waitForDiscardedWrite()
    await server.expectNoWrites()
  })

  test('sends nothing that it queued for a node with the same port of a shared localhost', {
    tags: 'slow',
  }, async () => {
    const server = await startServer()
    const { port } = server.listener.address() as AddressInfo
    const client = new Client(server)
    const outcome = await runOnce(
      async (sim) => {
        sim.node('twin', () => net.createServer().listen(port))
        await sim.sleep(1)
        client.send('flush')
        await sim.sleep(100_000)
      },
      { network: { sharedLocalhost: true } },
    ).then(() => 'passes', String)
    expect(outcome).toMatch(Client === EmitterClient ? refusal : 'two different runs')
    client.open()
    await server.waitForDiscardedWrite()
    await server.expectNoWrites()
  })

  test('keeps working if the test uses another client of its server', {
    tags: 'slow',
  }, async () => {
    const server = await startServer()
    const [used, unused] = [new Client(server).open(), new Client(server).open()]
    await expect(runOnce(() => used.send('flush'))).rejects.toThrow(refusal)
    unused.send('a')
    await expect.poll(() => server.received).toBe('a')
  })
})

test('a reconnecting client that the test leaves alone sends its own queue', {
  tags: 'slow',
}, async () => {
  const server = await startServer('hangs up')
  new EmitterClient(server).send('a')
  await runOnce((sim) => sim.sleep(1))
  server.recover()
  await expect.poll(() => server.received).toBe('a')
})

test('a client that becomes busy between two slices sends nothing that a later one queued', async () => {
  const server = await startServer('is silent')
  refuseRealClients(() => {}, true)
  const client = new PlainClient(server).open()
  await once(server.listener, 'connection')
  refuseRealClients(() => client.send('flush'), false)
  server.recover()
  await server.waitForDiscardedWrite()
  await server.expectNoWrites()
})

test('a socket whose server never speaks keeps working', { tags: 'slow' }, async () => {
  const server = await startServer('is silent')
  const socket = server.connect()
  await runOnce((sim) => sim.sleep(1))
  socket.write('a')
  await expect.poll(() => server.received).toBe('a')
})

test('a wait for an exhausted pool is refused, and not reported as a hang', async () => {
  const server = await startServer()
  class Pool extends EventEmitter {
    readonly sockets = [server.connect().resume()]
    readonly waiters: ((socket: Socket) => void)[] = []
  }
  const pool = new Pool()
  const body = () => new Promise((done) => pool.waiters.push((it) => it.write('flush', done)))
  await expect(simulated({ seeds: 3, corpus: false }, body)).rejects.toThrow(refusal)
  for (const waiter of pool.waiters) waiter(pool.sockets[0]!)
  await server.expectNoWrites()
})

test('code that a real promise resumes after its run sends nothing', async () => {
  const server = await startServer()
  const socket = server.connect().resume()
  const events = new EventEmitter()
  const ready = once(events, 'ready')
  const sendLater = async () => {
    await ready
    await sleep(1)
    for (const target of [socket, server.connect()]) target.write('flush')
  }
  await runOnce(() => [sendLater()])
  events.emit('ready')
  await server.waitForDiscardedWrite()
  await server.expectNoWrites()
})

test.each<[string, (socket: Socket) => unknown]>([
  ['a write to a corked socket', (socket) => socket.write('flush')],
  ['a last write', (socket) => socket.end('flush')],
  ['a listener', (socket) => socket.once('data', () => socket.write('flush'))],
  ['a write that outlives the run', (socket) => setImmediate(() => socket.write('flush'))],
])('%s is refused', { tags: 'slow' }, async (_, use) => {
  const server = await startServer()
  const socket = server.connect().resume()
  socket.cork()
  await expect(runOnce(() => [use(socket)])).rejects.toThrow(refusal)
  socket.uncork()
  server.recover()
  await server.expectNoWrites()
})

test('a discarded write fails, without an uncaught error, and so does its retry', async () => {
  const server = await startServer()
  const socket = server.connect().resume().removeAllListeners('error')
  const write = () =>
    new Promise((resolve, reject) =>
      socket.write('flush', (error) => (error ? reject(error) : resolve('sent'))),
    )
  await expect(runOnce(() => socket.write('flush'))).rejects.toThrow(refusal)
  await expect(write()).rejects.toThrow('discards')
  // vitest would report either of these errors if it were uncaught.
  write()
  socket.write('flush', (error) => new EventEmitter().emit('error', error))
  const retried = new Promise((resolve) =>
    socket.write('flush', () => server.connect().write('flush', resolve)),
  )
  expect(await retried).toBeInstanceOf(Error)
  await server.expectNoWrites()
})

test('a client that is upgrading its connection to TLS sends nothing that it queued', {
  tags: 'slow',
}, async () => {
  const psk = Buffer.alloc(32, 1)
  const ciphers = 'TLS_AES_128_GCM_SHA256'
  const secureServer = tls.createServer({ ciphers, pskCallback: () => psk })
  const server = net.createServer({ pauseOnConnect: true }, (socket) => socket.write('S'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const socket = net.connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(socket, 'data')])
  const queue: string[] = []
  const client = tls.connect({ socket, ciphers, pskCallback: () => ({ psk, identity: 'client' }) })
  client.resume().on('secureConnect', () => client.end(queue.join()))
  await runOnce(() => queue.push('flush'))
  secureServer.emit('connection', accepted)
  const [session] = await once(secureServer, 'secureConnection')
  server.close()
  expect(await session.toArray()).toEqual([])
})

describe.concurrent('concurrent tests', { tags: 'slow' }, () => {
  test('an inline test passes', async ({ expect }) => {
    const runs = await simulated({ seeds: 200, corpus: false }, (sim) => sim.sleep(1))
    expect(runs).toHaveLength(200)
  })

  test('another makes real requests for two seconds', async ({ expect, onTestFinished }) => {
    const server = http.createServer((_, response) => setTimeout(() => response.end('ok'), 50))
    onTestFinished(() => server.close().closeAllConnections())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    for (let count = 0; count < 40; count++) {
      const [response] = await once(
        http.get(`http://127.0.0.1:${server.address().port}`),
        'response',
      )
      expect(`${await response.toArray()}`).toBe('ok')
    }
  })
})

describe('HTTP requests outside the runs', () => {
  async function listen(handle: http.RequestListener) {
    const server = http.createServer({ keepAliveTimeout: 0 }, handle)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => server.close().closeAllConnections())
    return { server, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
  }

  const get = (url: string, options = {}) =>
    new Promise((done) => http.get(url, options, (response) => response.resume().on('end', done)))

  const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)

  test('go on if they begin just before a later slice', async () => {
    const { url } = await listen((_, response) => response.end())
    let hasFinished = false
    const request = () => get(url).then(() => (hasFinished = true))
    function* runs() {
      setImmediate(() => setImmediate(request))
      block(12)
      yield
    }
    await runInSlices(runs(), [])
    await expect.poll(() => hasFinished).toBe(true)
  })

  test.each(['passes', 'fails'])(
    'do not reuse a connection that expired during a test that %s',
    async (outcome) => {
      const { server, url } = await listen((_, response) => response.end())
      await get(url)
      function* runs() {
        yield
        setTimeout(() => server.closeIdleConnections(), 1)
        block(5)
        if (outcome === 'fails') throw new Error('failed')
      }
      await runInSlices(runs(), []).catch(() => {})
      const [response] = await once(http.get(url), 'response')
      expect(response.resume().statusCode).toBe(200)
    },
  )

  test('are blocked if they come from a busy queue whose server is answering', {
    tags: 'slow',
  }, async () => {
    const paths: string[] = []
    const { server, url } = await listen((request, response) => {
      paths.push(request.url)
      setTimeout(() => response.end(), 10)
    })
    const queue: string[] = []
    const send = (path: string) =>
      new Promise((done) =>
        http.get(url + path, (response) => response.resume().on('end', done)).on('error', () => {}),
      )
    const sendNext = () => send(queue.shift() ?? '/').then(sendNext)
    sendNext()
    await once(server, 'request')
    await runOnce(() => queue.push('/flush'))
    await expect
      .poll(() => listConnections().some((it) => url.endsWith(it.address) && it.group.hasWarned))
      .toBe(true)
    expect(paths).not.toContain('/flush')
  })

  test('are blocked if they were queued behind one that was stalled', {
    tags: 'slow',
  }, async () => {
    const { server, url } = await listen(() => {})
    const queue: string[] = []
    const written = new Promise((report) =>
      get(url).then(() =>
        http
          .request(url, { method: 'POST' })
          .on('error', () => {})
          .write(queue.join(), report),
      ),
    )
    const [, response] = await once(server, 'request')
    await runOnce(() => queue.push('flush'))
    response.end()
    expect(String(await written)).toContain('discards')
  })
})

test('a request on a real HTTP/2 session is not sent', async () => {
  const paths: string[] = []
  const server = http2.createServer(({ url }, response) => response.end(`${paths.push(url)}`))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const session = http2.connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  const request = (path: string) => session.request({ ':path': path }).on('error', () => {})
  await once(request('/before').resume(), 'close')
  await expect(runOnce(() => request('/flush'))).rejects.toThrow(refusal)
  expect(() => request('/retry')).toThrow(/has used this HTTP/)
  session.close()
  await new Promise((resolve) => server.close(resolve))
  expect(paths).toEqual(['/before'])
})

test("an unreferenced Unix socket from before lightcone is closed, unlike a runner's or a child's", {
  tags: ['slow', 'posix'],
}, async () => {
  const { project, runNode } = createScriptProject({
    'node_modules/tsx/index.js': `const socket = require('node:net').connect('runner')
      socket.unref()
      exports.write = (data) => socket.write(data)`,
    'main.mjs': `import runner from 'tsx'
      import { spawn } from 'node:child_process'
        import { once } from 'node:events'
        import { connect } from 'node:net'
        const socket = connect('socket').on('error', ({ message }) => console.error(message))
        await once(socket, 'connect')
        socket.unref().write('real')
        const child = spawn('sh', ['-c', 'head -1; head -1 <&3'], { stdio: ['pipe', 1, 2, 'pipe'] })
        for (const each of [child, child.stdin, child.stdio[3]]) each.unref()
        const { simulated } = await import('lightcone/inline')
        let pending
        await simulated({ seeds: 2 }, () => { pending = 'simulated' })
        socket.write(pending)
        runner.write('dependency')
        child.stdin.write('input\\n')
        child.stdio[3].write('other pipe\\n')`,
  })
  const received = ['socket', 'runner'].map((name) => {
    const server = net.createServer().listen(join(project.folder, name))
    onTestFinished(() => server.close())
    return once(server, 'connection').then(([socket]) => text(socket))
  })
  expect(await runNode('main.mjs')).toEqual({
    code: 0,
    stdout: 'input\nother pipe\n',
    stderr: expect.stringContaining('refused a real connection to a Unix socket'),
  })
  expect(await Promise.all(received)).toEqual(['real', 'dependency'])
})
