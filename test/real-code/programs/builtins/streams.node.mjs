// What the emulation adds to `readable-stream`, and what is built on streams.

import { getEventListeners, on } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import readline from 'node:readline'
import { Duplex, getDefaultHighWaterMark, PassThrough, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { each, failure, host, listening } from '../cases.mjs'

function createFilled(options) {
  const stream = new Readable({ read() {}, ...options })
  for (const chunk of ['ab', 'cd', null]) stream.push(chunk)
  return stream
}

async function readWithOwnBuffer(stream) {
  const reader = stream.getReader({ mode: 'byob' })
  const lengths = []
  for (;;) {
    const { done, value } = await reader.read(new Uint8Array(3))
    if (done) return lengths
    lengths.push(value.length)
  }
}

await each({
  'buffer sizes': () => [
    [false, true].map(getDefaultHighWaterMark),
    [new net.Socket(), new http.OutgoingMessage()].map((it) => it.writableHighWaterMark),
    [65_535, 65_536].map((size) => new PassThrough().write(Buffer.alloc(size))),
  ],
  async 'read() returns one chunk, unless the stream decodes text'(log) {
    for (const options of [{}, { encoding: 'utf8' }]) {
      const stream = createFilled(options)
      log(`${stream.read()}`, `${stream.read()}`)
      log((await Array.fromAsync(createFilled(options))).map(String))
    }
    const eager = new Readable({ read: () => eager.push('a') && eager.push('b') })
    return [`${eager.read()}`, `${createFilled().read(3)}`]
  },
  async 'fetch gets all the chunks of a body that arrives at once'() {
    const server = http.createServer((_, response) => {
      response.setHeader('connection', 'close').write('a')
      response.end('b')
    })
    return (await fetch(`http://${host}:${await listening(server)}`)).text()
  },
  'any view is a chunk'() {
    const stream = new PassThrough()
    stream.write(new Uint16Array([1, 2, 3]).subarray(1))
    stream.push(new DataView(new ArrayBuffer(1)))
    return stream.read(5)
  },
  async 'byte streams'(log) {
    log(await readWithOwnBuffer(Readable.toWeb(createFilled(), { type: 'bytes' })))
    fs.writeFileSync('file', 'abcd')
    for (const autoClose of [false, true]) {
      await using file = await fs.promises.open('file')
      log(await readWithOwnBuffer(file.readableWebStream({ autoClose })))
      await new Promise((resolve) => setTimeout(resolve, 50))
      log(file.fd < 0)
    }
  },
  async 'toWeb gives plain bytes, and a cancellation destroys its source'() {
    const source = new PassThrough()
    await Readable.toWeb(source).cancel()
    const { value } = await Readable.toWeb(createFilled()).getReader().read()
    return [source.destroyed, value.constructor.name]
  },
  async 'toWeb reports the end of a destroyed stream, with or without a read'(log) {
    for (const error of [new RangeError(), undefined])
      for (const reads of [false, true]) {
        const source = new PassThrough()
        const reader = Readable.toWeb(source).getReader()
        const result = reads ? reader.read() : reader.closed
        source.destroy(error)
        log(await failure(() => result))
      }
  },
  async 'a half-open socket can reply after toWeb has read it to its end'() {
    const server = net.createServer({ allowHalfOpen: true }, async (socket) => {
      await new Response(Duplex.toWeb(socket).readable).text()
      socket.end('reply')
    })
    return text(net.connect(await listening(server), host).end('request'))
  },
  async 'events.on keeps its queue after return'() {
    const source = new PassThrough()
    const events = on(source, 'a')
    for (const value of [1, 2]) source.emit('a', value)
    return [await events.next(), await events.return(), await events.next(), await events.next()]
  },
  async 'a signal closes an interface, or cancels a question'(log) {
    const input = new PassThrough()
    const lines = readline.promises.createInterface({ input, signal: AbortSignal.timeout(200) })
    for (const signal of [AbortSignal.abort(), AbortSignal.timeout(1)]) {
      const wait = setTimeout(() => {}, 1_000)
      log(await failure(() => lines.question('', { signal })))
      clearTimeout(wait)
    }
    const timer = setTimeout(() => {}, 10_000)
    setImmediate(() => input.write('a\n'))
    return Array.fromAsync(lines).finally(() => clearTimeout(timer))
  },
  async 'an interface removes its listeners from a signal'() {
    const input = new PassThrough()
    const { signal } = new AbortController()
    const lines = readline.promises.createInterface({ input, signal })
    const answer = lines.question('', { signal })
    input.write('a\n')
    await answer
    lines.close()
    return getEventListeners(signal, 'abort').length
  },
  'a destroyed stream neither pauses nor resumes': () =>
    ['pause', 'resume'].map((name) => createFilled().destroy()[name]().readableFlowing),
  'asIndexedPairs is gone': () => 'asIndexedPairs' in Readable.prototype,
  brotli: () =>
    new Response(
      new Response('text').body
        .pipeThrough(new CompressionStream('brotli'))
        .pipeThrough(new DecompressionStream('brotli')),
    ).text(),
  'the ends of lines': () =>
    Array.fromAsync(
      readline.createInterface(Readable.from(['a\u2028b\u2029', 'c\r', '\nd\u0085e'])),
    ),
  async 'events.on pauses its source between its water marks'(log) {
    const source = new PassThrough().resume()
    const events = on(source, 'a', { highWaterMark: 2, lowWaterMark: 2 })
    for (let count = 0; count < 3; count++) log(source.emit('a') && source.isPaused())
    for (let count = 0; count < 3; count++) log((await events.next()) && source.isPaused())
  },
})
