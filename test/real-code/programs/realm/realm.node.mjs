import { AsyncLocalStorage } from 'node:async_hooks'
import { tracingChannel } from 'node:diagnostics_channel'
import { addAbortListener, EventEmitter } from 'node:events'
import Stream, { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { createSecureContext } from 'node:tls'
import { createGunzip, createGzip } from 'node:zlib'
import { each, event, failure } from '../cases.mjs'

await each({
  'powers, whose operands are read once'() {
    const list = [2, 3n]
    let at = 0
    list[at++] **= 2 ** (1 + 1)
    list[at++] **= 2n
    return [`${list}`, at, (-2) ** 3, '3' ** 2, 2 ** -1, 0 ** 0, 2 ** (3 ** 2)]
  },
  'changes of properties'() {
    const object = { a: { n: 1 }, gone: 1 }
    object.a.n++
    ;[object.b, object.c = 3] = [2]
    return [delete object.gone, delete object.none?.a, object]
  },
  'made functions': async () => [
    await new Function('a', 'b = 2', 'return (async () => a + await b)() // the end')(1),
    Function('return typeof require + typeof setTimeout')(),
    await failure(() => new Function('}')),
  ],
  'the Function constructor under other names'() {
    globalThis.marker = 1
    const Alias = Function
    class Callable extends Function {}
    const body = 'return [typeof marker, process]'
    const functions = [
      new Alias(body),
      Function.apply(null, [body]),
      globalThis.Function(body),
      (() => {}).constructor(body),
      new Callable(body),
    ]
    return [
      functions.map((made) => [made()[0], made()[1] === process, made instanceof Callable]),
      functions[0].constructor === Alias && functions[0] instanceof Alias,
      Alias('return this')() === globalThis,
      Alias()(),
    ]
  },
  'a TLS context that is never used': () => typeof createSecureContext({}).context,
  locales: () => [
    (1234.5).toLocaleString(),
    (1234.5).toLocaleString('de'),
    Intl.Collator() instanceof Intl.Collator,
  ],
  'the module stream is the class of all streams': () => [
    Stream === Stream.Stream,
    'read' in new Stream(),
  ],
  'streams of zlib': () => text(Readable.from(['a', 'b']).pipe(createGzip()).pipe(createGunzip())),
  'a listener of an aborted signal': () =>
    new Promise((resolve) => addAbortListener(AbortSignal.abort(), () => resolve('called'))),
  'emitters know no names of Object': () => [
    new EventEmitter().emit('constructor'),
    new EventEmitter().on('__proto__', () => {}).eventNames(),
  ],
  'rejections of listeners'() {
    const emitter = new EventEmitter({ captureRejections: true }).on('a', () =>
      Promise.reject('caught'),
    )
    emitter.emit('a')
    return event(emitter, 'error')
  },
  async 'traced calls'(see) {
    const [channel, store] = [tracingChannel('work'), new AsyncLocalStorage()]
    for (const phase of ['start', 'end', 'asyncStart', 'asyncEnd', 'error'])
      channel[phase].subscribe((trace) => see(phase, { ...trace }))
    channel.start.bindStore(store, ({ id }) => id)
    channel.traceSync(() => store.getStore(), { id: 7 })
    await channel.tracePromise(() => Promise.reject('no')).catch(see)
    channel.traceCallback((done) => done(null, 1), 0, {}, null, see)
  },
  async 'WebAssembly, and a sleep by Atomics'() {
    const made = await WebAssembly.instantiate(Buffer.from('\0asm\x01\0\0\0'))
    return [
      made.instance instanceof WebAssembly.Instance,
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1),
    ]
  },
})
