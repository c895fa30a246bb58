// `using` and `await using`, on everything that Node.js makes disposable.

import { createHash } from 'node:crypto'
import dgram from 'node:dgram'
import { addAbortListener, EventEmitter, on, once } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import http2 from 'node:http2'
import https from 'node:https'
import net from 'node:net'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import readline from 'node:readline'
import { DatabaseSync } from 'node:sqlite'
import { Duplex, PassThrough, Readable, Writable } from 'node:stream'
import timers from 'node:timers/promises'
import zlib from 'node:zlib'
import { each, failure, host, listening } from '../cases.mjs'

const ignore = () => {}
const createDatabase = () => new DatabaseSync(':memory:')

/** Creates one object of each class that is disposable, and of some that are not. */
const samples = {
  abortListener: () => addAbortListener(new AbortController().signal, ignore),
  agent: () => new http.Agent(),
  asyncGenerator: async function* () {},
  database: createDatabase,
  datagramSocket: () => dgram.createSocket('udp4'),
  delayMonitor: monitorEventLoopDelay,
  dir: () => fs.opendirSync('.'),
  dirIterator: () => fs.opendirSync('.')[Symbol.asyncIterator](),
  duplex: () => new Duplex(),
  events: () => on(new EventEmitter(), 'a'),
  fileHandle: () => fs.promises.open('handle', 'w'),
  fileReader: () => fs.createReadStream('handle'),
  fileWriter: () => fs.createWriteStream('written'),
  folder: () => fs.promises.mkdtempDisposable('a'),
  folderSync: () => fs.mkdtempDisposableSync('a'),
  generator: function* () {},
  gzip: zlib.createGzip,
  hash: () => createHash('sha256'),
  http2Server: () => http2.createServer(),
  httpServer: () => http.createServer(),
  httpsServer: () => https.createServer(),
  immediate: () => setImmediate(ignore),
  incomingMessage: () => new http.IncomingMessage(new net.Socket().on('error', ignore)),
  interval: () => timers.setInterval(1),
  lines: () => readline.createInterface(new PassThrough()),
  netServer: () => net.createServer(),
  outgoingMessage: () => new http.OutgoingMessage(),
  readable: () => new Readable(),
  readableIterator: () => new Readable()[Symbol.asyncIterator](),
  rows: () => createDatabase().prepare('select 1').iterate(),
  socket: () => new net.Socket(),
  statement: () => createDatabase().prepare('select 1'),
  timeout: () => setTimeout(ignore, 1),
  webIterator: () => new ReadableStream().values(),
  writable: () => new Writable(),
}

async function dispose(resource) {
  await using _ = resource
}

function listErrors(error) {
  return error instanceof SuppressedError
    ? [listErrors(error.error), listErrors(error.suppressed)]
    : error
}

await each({
  async 'the same objects are disposable, also twice'(log) {
    for (const [name, create] of Object.entries(samples)) {
      const sample = await create()
      const keys = ['dispose', 'asyncDispose'].filter((key) => Symbol[key] in sample)
      log(name, keys, await failure(() => dispose(sample)), await failure(() => dispose(sample)))
    }
  },
  async 'a server is closed'(log) {
    for (const server of [net, http, http2].map((module) => module.createServer())) {
      await listening(server.on('close', () => log('close')))
      await dispose(server)
      log(server.listening)
    }
  },
  async 'a server waits for its connections'(log) {
    const server = net.createServer()
    const client = net.connect(await listening(server), host)
    await once(server, 'connection')
    setTimeout(() => log('end') ?? client.end(), 20)
    await dispose(server)
    log('disposed')
  },
  async 'a UDP socket is closed'(log) {
    const socket = dgram.createSocket('udp4').on('close', () => log('close'))
    await once(socket.bind(0, host), 'listening')
    await dispose(socket)
    return failure(() => socket.address())
  },
  async 'a writable stream is aborted, unless it has finished'(log) {
    for (const isEnded of [false, true]) {
      const stream = new Writable({ autoDestroy: false })
      if (isEnded) await once(stream.end(), 'finish')
      await dispose(stream)
      log(stream.closed, stream.errored?.code)
    }
    return failure(() => dispose(new Writable().destroy(new RangeError())))
  },
  async 'a generator runs its finally block'(log) {
    const rows = (async function* () {
      try {
        yield 1
      } finally {
        log(await 'finally')
      }
    })()
    await rows.next()
    return [await rows[Symbol.asyncDispose](), await rows.next()]
  },
  async 'events.on unsubscribes, before and during a wait'(log) {
    for (const waits of [false, true]) {
      const emitter = new EventEmitter()
      const events = on(emitter, 'a')
      const next = waits && events.next()
      await dispose(events)
      log(emitter.listenerCount('a'), await next)
    }
  },
  async 'a temporary folder is removed, also after chdir'(log) {
    fs.mkdirSync('other')
    for (const create of [samples.folder, samples.folderSync]) {
      const folder = await create()
      fs.writeFileSync(`${folder.path}/file`, '')
      process.chdir('other')
      await dispose(folder)
      process.chdir('..')
      log(fs.existsSync(folder.path))
    }
  },
  async 'directories, statements and interfaces are closed'(log) {
    const [dir, statement, lines] = [samples.dir(), samples.statement(), samples.lines()]
    for (const resource of [dir, statement, lines]) await dispose(resource)
    log(await failure(() => dir.readSync()), await failure(() => statement.get()), lines.closed)
  },
  async 'a stack disposes in reverse, and keeps every error'(log) {
    for (const Stack of [DisposableStack, AsyncDisposableStack]) {
      const stack = new Stack()
      for (const error of [1, undefined, 3])
        stack.defer(() => {
          throw error
        })
      log(stack.adopt('adopted', log), stack.use(null), `${stack}`)
      stack.use({ [Symbol.dispose]: () => log('sync') ?? new Promise(ignore) })
      if (Stack === AsyncDisposableStack)
        stack.use({ [Symbol.asyncDispose]: () => timers.setTimeout(5, 'async').then(log) })
      for (const method of ['use', 'adopt', 'defer']) log(await failure(() => stack[method]({})))
      const moved = stack.move()
      log(stack.disposed, moved.disposed)
      for (const method of ['use', 'adopt', 'defer', 'move'])
        log(await failure(() => stack[method](null)))
      log(await dispose(moved).catch(listErrors), await failure(() => dispose(moved)))
    }
  },
})
