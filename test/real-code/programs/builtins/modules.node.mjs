import assert from 'node:assert/strict'
import crypto from 'node:crypto'
import EventEmitter, { on, once } from 'node:events'
import path from 'node:path'
import { createInterface } from 'node:readline'
import { Readable, Transform } from 'node:stream'
import { json, text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import util from 'node:util'
import zlib from 'node:zlib'
import { each, event, failure } from '../cases.mjs'

await each({
  async events(see) {
    function Old() {
      EventEmitter.call(this)
    }
    util.inherits(Old, EventEmitter)
    const source = new Old()
    setTimeout(() => [1, 2, 3].map((n) => source.emit('n', n)))
    for await (const [n] of on(source, 'n')) if (see(n) || n === 2) break
    setTimeout(() => source.emit('error', new RangeError()))
    return [
      await failure(() => once(source, 'n')),
      source.eventNames(),
      new Readable() instanceof EventEmitter,
    ]
  },
  async streams(see) {
    const upper = new Transform({
      transform: (chunk, _, done) => setTimeout(done, 1, null, `${chunk}`.toUpperCase()),
    })
    await pipeline(Readable.from(['a', 'b']), upper, async (source) => see(await text(source)))
    return [
      await json(Readable.from(['[1', ']'])),
      await Readable.from([1, 2])
        .map(async (n) => n * 2)
        .toArray(),
    ]
  },
  'web streams': () =>
    text(
      Readable.fromWeb(
        Readable.toWeb(Readable.from(['a', 'b'])).pipeThrough(new TransformStream()),
      ),
    ),
  async 'lines of standard input'(see) {
    for await (const line of createInterface({ input: process.stdin })) see(line)
  },
  'arguments and environment': () => [
    process.argv.slice(2),
    util.parseArgs({ strict: false }).values,
    process.env.GIVEN,
    ((process.env.N = 1), process.env.N),
    path.resolve() === process.cwd(),
  ],
  async signals() {
    const alive = setInterval(() => {}, 1000)
    const heard = event(process, 'SIGUSR2')
    process.kill(process.pid, 'SIGUSR2')
    return [await heard, clearInterval(alive)]
  },
  dates() {
    class Own extends Date {}
    const date = new Date(2020, 1, 3, 4, 5)
    return [
      date,
      `${date}`,
      date.getHours(),
      date.toLocaleDateString('en-US'),
      date.constructor === Date,
      structuredClone(date) instanceof Date,
      date instanceof Own,
      new Own(0) instanceof Own,
      `${new Date(NaN)}`,
      [
        '2020-01-02',
        '2020-01-02T03:04',
        '2020-01-02T03:04:05+01:00',
        'Feb 3 2020 10:00',
        date.toUTCString(),
      ].map(Date.parse),
    ]
  },
  async crypto() {
    return [
      await text(crypto.createHash('sha1').setEncoding('hex').end('a')),
      await util.promisify(crypto.pbkdf2)('a', 'b', 1, 4, 'sha1'),
      (await util.promisify(crypto.randomBytes)(3)).length,
      /^[\da-f]{8}-.{4}-4.{3}-[89ab].{3}-.{12}$/.test(crypto.randomUUID()),
      crypto.randomInt(4, 5),
      await failure(() => crypto.randomInt(0)),
      crypto.randomFillSync(Buffer.alloc(4), 2).subarray(0, 2),
    ]
  },
  zlib: async () => `${zlib.gunzipSync(await util.promisify(zlib.gzip)('packed'))}`,
  buffers: () => [
    Buffer.from('a') instanceof Buffer,
    new Buffer[Symbol.species](new ArrayBuffer(4), 1, 2),
    Buffer.allocUnsafe(2) instanceof Uint8Array,
    Buffer.concat([Buffer.of(1)]),
  ],
  assertions: async () => [
    await failure(() => assert(0)),
    await failure(() => assert.rejects(async () => {})),
    await assert.rejects(Promise.reject(new RangeError()), RangeError),
  ],
  bindings: () => [
    [new Uint8Array(), []].map(process.binding('util').isTypedArray),
    process.binding('util').isPromise(Promise.resolve()),
    process.binding('constants').fs.O_CREAT,
    process.binding('constants').os.errno.EBADF,
  ],
  util: () =>
    new Promise((done) =>
      util.callbackify(async () => [
        util.types.isPromise(Promise.resolve()),
        util.inspect(Promise.resolve(1)),
      ])((_, value) => done(value)),
    ),
})
process.stdout.write('printing: ')
console.log('%s', 'a', { b: 1 })
console.count('counted')
try {
  process.exit()
} finally {
  console.log('never')
}
