import { createHash } from 'node:crypto'
import http from 'node:http'
import net from 'node:net'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import stream, { PassThrough, Writable } from 'node:stream'
import { text } from 'node:stream/consumers'
import zlib from 'node:zlib'
import { each, event, failure, host, listening } from '../cases.mjs'

await each({
  async 'node:stream sees the state of web streams'(see) {
    const show = (web) =>
      see(stream.isReadable(web), stream.isErrored(web), stream.isDisturbed(web))
    for (const end of ['close', 'error']) {
      let controller
      const web = new ReadableStream({ start: (given) => void (controller = given) })
      const finished = failure(() => stream.promises.finished(web))
      show(web)
      web
        .getReader()
        .read()
        .catch(() => {})
      controller[end](new RangeError())
      see(await finished, await failure(() => stream.promises.finished(web)))
      show(web)
    }
    const sink = stream.addAbortSignal(AbortSignal.abort(), new WritableStream())
    return failure(() => stream.promises.finished(sink))
  },
  async 'forms and blobs'(see) {
    const server = http.createServer((request, response) => {
      response.setHeader('content-type', request.headers['content-type'])
      request.pipe(response)
    })
    const form = new FormData()
    form.append('a', 'é')
    form.append('a', 2)
    form.set('f', new Blob(['x', new Uint8Array([121])], { type: 'Text/X' }), 'n.txt')
    const response = await fetch(`http://${host}:${await listening(server)}`, {
      method: 'POST',
      body: form,
    })
    const echo = await response.formData()
    const file = echo.get('f')
    see(echo.getAll('a'), file.name, file.type, await file.slice(1).text(), `${file}`)
    server.closeAllConnections()
    return (await new Response('abc').blob()).size
  },
  async 'text and compression streams'() {
    const pairs = [
      new TextEncoderStream(),
      new CompressionStream('gzip'),
      new DecompressionStream('gzip'),
      new TextDecoderStream(),
    ]
    const source = ReadableStream.from(['a\ud83d', '\ude00é'])
    const sink = new PassThrough()
    pairs.reduce((from, pair) => from.pipeThrough(pair), source).pipeTo(Writable.toWeb(sink))
    return text(sink)
  },
  async 'a flushed zlib stream can be read before it ends'(see) {
    for (const [from, to] of [
      [zlib.createGzip(), zlib.createUnzip()],
      [new zlib.BrotliCompress(), zlib.createBrotliDecompress()],
    ]) {
      from.pipe(to)
      for (const word of ['one', 'two']) {
        from.write(word)
        from.flush()
        see(`${await event(to, 'data')}`)
      }
      await event(from.end() && to, 'end')
    }
    const bytes = zlib.gzipSync('x'.repeat(200_000))
    see((await text(zlib.createGunzip().end(bytes))).length)
    for (const bad of [bytes.subarray(0, 20), 'no gzip'])
      see(await failure(() => text(zlib.createGunzip().end(bad))))
  },
  async 'fetch decompresses, and uses a dispatcher'(see) {
    const dispatcher = {
      dispatch({ method, path }, handler) {
        see(method, path)
        if (handler.onRequestStart) {
          const controller = { abort() {}, pause() {}, resume() {} }
          controller.rawHeaders = ['content-encoding', 'gzip'].map(Buffer.from)
          handler.onRequestStart(controller)
          handler.onResponseStart(controller, 201, { 'content-encoding': 'gzip' }, 'Made')
          handler.onResponseData(controller, zlib.gzipSync('body'))
          return handler.onResponseEnd(controller, {})
        }
        // Node's own fetch has only these methods up to version 24.
        handler.onConnect(() => {})
        handler.onHeaders(201, ['content-encoding', 'gzip'].map(Buffer.from), () => {}, 'Made')
        handler.onData(zlib.gzipSync('body'))
        handler.onComplete([])
      },
    }
    const response = await fetch(`http://${host}/a?b`, { dispatcher })
    return [response.status, await response.text()]
  },
  async channels(see) {
    const channels = ['a', 'a', 'b'].map((name) => new BroadcastChannel(name))
    channels[0].onmessage = channels[2].onmessage = () => see('wrong channel')
    channels[0].postMessage(new Set([1]))
    see([...(await new Promise((resolve) => (channels[1].onmessage = resolve))).data])
    for (const channel of channels) channel.close()
    const { port1, port2 } = new MessageChannel()
    port1.postMessage({ n: 1 })
    see(await event(port2, 'message'))
    port1.close()
  },
  async WebSocket(see) {
    const server = http.createServer().on('upgrade', ({ headers }, socket) => {
      const proof = createHash('sha1')
        .update(`${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`)
        .digest('base64')
      const head = `HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${proof}`
      socket.write(`${head}\r\n\r\n\x01\x01h\x80\x01i`, 'latin1')
      // Echoes each short frame without its mask.
      socket.on('data', (frame) => {
        const payload = frame.subarray(6).map((byte, index) => byte ^ frame[2 + (index % 4)])
        socket[frame[0] === 0x88 ? 'end' : 'write'](
          Buffer.from([frame[0], payload.length, ...payload]),
        )
      })
    })
    const socket = new WebSocket(`ws://${host}:${await listening(server)}`)
    const next = (type) => new Promise((resolve) => (socket[`on${type}`] = resolve))
    see(await failure(() => socket.send('early')), (await next('message')).data)
    socket.send(new Uint8Array([65]))
    see(await (await next('message')).data.text())
    socket.close(3_000, 'bye')
    const { code, reason, wasClean } = await next('close')
    return [code, reason, wasClean, socket.readyState]
  },
  async onread() {
    const port = await listening(net.createServer((socket) => socket.end('abcde')))
    const reads = []
    const callback = (length, buffer) => void reads.push(buffer.toString('utf8', 0, length))
    const socket = net.connect({ port, host, onread: { buffer: Buffer.alloc(2), callback } })
    await event(
      socket.on('data', () => reads.push('data')),
      'close',
    )
    return reads
  },
  async performance() {
    const observed = new Promise((resolve) =>
      new PerformanceObserver(resolve).observe({ type: 'measure' }),
    )
    performance.mark('a', { startTime: 1 })
    performance.measure('m', { start: 'a', duration: 4 })
    const histogram = monitorEventLoopDelay()
    const [{ name, duration }] = (await observed).getEntries()
    return [name, duration, histogram.enable(), histogram.enable(), histogram.disable()]
  },
})
