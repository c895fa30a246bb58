import fs from 'node:fs'
import files from 'node:fs/promises'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'
import { each, event, failure } from '../cases.mjs'

const read = (path) => fs.readFileSync(path, 'utf8')

await each({
  async 'whole files'() {
    fs.writeFileSync('a', 'one')
    await files.appendFile('a', '2074776f', 'hex')
    await files.copyFile('a', 'b')
    await files.truncate('b', 2)
    await files.writeFile('c', ['x', 'y'])
    return [
      read('a'),
      await promisify(fs.readFile)('b'),
      read('c'),
      fs.existsSync('a'),
      fs.existsSync('a/z'),
    ]
  },
  async 'large writes in chunks'(see) {
    const data = Buffer.alloc(1_200_000)
    /** Lists the sizes that the file has whenever the call checks its signal. */
    async function listSizes(write) {
      const sizes = new Set()
      fs.writeFileSync('large', '')
      const signal = {
        get aborted() {
          sizes.add(fs.statSync('large').size)
          return false
        },
      }
      await write({ signal })
      return [...sizes.add(fs.statSync('large').size)]
    }
    for (const name of ['writeFile', 'appendFile']) {
      see(await listSizes((options) => files[name]('large', data, options)))
      see(await listSizes((options) => files[name]('large', ['x', data], options)))
      const handle = await files.open('large', 'r+')
      see(await listSizes((options) => handle[name](data, options)))
      await handle.close()
      see(await listSizes((options) => promisify(fs[name])('large', data, options)))
    }
  },
  async 'writes from a source'(see) {
    async function* source() {
      see(read('s'))
      yield 'one'
      see(read('s'))
      yield ''
      yield new Uint16Array([0x3232])
      see(read('s'))
      throw new RangeError()
    }
    for (const name of ['writeFile', 'appendFile']) {
      fs.writeFileSync('s', 'old')
      see(await failure(() => files[name]('s', source())), read('s'))
      const handle = await files.open('s', 'a')
      see(await failure(() => handle[name](source())), await handle[name]([]), read('s'))
      await handle.close()
    }
    await files.writeFile('s', Readable.from(['6162', '63']), 'hex')
    see(read('s'), await files.writeFile('s', []), read('s'))
    see(await failure(() => files.writeFile('none/s', source())))
    for (const data of [{}, null, 1, ['a', 1]])
      see(await failure(() => files.writeFile('s', data)), read('s'))
  },
  async 'a failed write ends its source'(see) {
    const controller = new AbortController()
    function* source() {
      try {
        yield 'one'
        controller.abort()
        yield 'two'
      } finally {
        see('ended')
      }
    }
    see(await failure(() => files.writeFile('s', source(), controller)), read('s'))
    const [handle, stream] = [await files.open('s'), Readable.from(['a', 'b'])]
    see(await failure(() => handle.writeFile(stream)), stream.destroyed)
    await handle.close()
  },
  async copies(see) {
    fs.writeFileSync('source', 'new', { mode: 0o600 })
    fs.writeFileSync('existing', 'old')
    for (const target of ['fresh', 'existing', 'source']) {
      await files.copyFile('source', target)
      see(read(target), fs.statSync(target).mode & 0o777)
    }
    const { COPYFILE_EXCL } = fs.constants
    see(await failure(() => fs.copyFileSync('source', 'source', COPYFILE_EXCL)), read('source'))
    see(await failure(() => fs.copyFileSync('missing', 'existing')), read('existing'))
    fs.mkdirSync('folder')
    see(await failure(() => fs.copyFileSync('folder', 'existing')), fs.existsSync('existing'))
  },
  async 'truncation through a read-only descriptor'(see) {
    fs.writeFileSync('t', 'text')
    const handle = await files.open('t')
    see(await failure(() => fs.ftruncateSync(handle.fd)), await failure(() => handle.truncate(1)))
    await handle.close()
    return read('t')
  },
  async 'positions and gaps'(see) {
    const fd = fs.openSync('p', 'w+')
    see(
      fs.writeSync(fd, 'abc'),
      fs.writeSync(fd, 'z', 5),
      fs.writeSync(fd, Buffer.from('123'), 1, 1),
      read('p'),
    )
    fs.ftruncateSync(fd, 2)
    fs.ftruncateSync(fd, 4)
    see(await new Promise((done) => fs.read(fd, Buffer.alloc(6), 1, 5, 0, (...all) => done(all))))
    fs.fsyncSync(fd)
    fs.closeSync(fd)
    return failure(() => fs.fstatSync(fd))
  },
  async handles(see) {
    const handle = await files.open('h', 'a+')
    see(
      await handle.write('one\n'),
      (await handle.writev([Buffer.from('t'), Buffer.from('wo')])).bytesWritten,
    )
    await handle.datasync()
    see(await handle.read({ buffer: Buffer.alloc(2), position: 4 }), (await handle.stat()).size)
    await handle.close()
    for await (const line of (await files.open('h')).readLines()) see(line)
    return failure(() => handle.stat())
  },
  directories(see) {
    fs.mkdirSync('d/e/f', { recursive: true })
    fs.writeFileSync('d/b', '')
    see(fs.mkdirSync('d', { recursive: true }), fs.readdirSync('d', { recursive: true }).sort())
    see(fs.readdirSync('d', { withFileTypes: true }).map((entry) => [entry.name, entry.isFile()]))
    fs.renameSync('d/e', 'g')
    fs.rmSync('g', { recursive: true })
    return [fs.statSync('g', { throwIfNoEntry: false }), fs.mkdtempSync('t-').length]
  },
  links() {
    fs.symlinkSync('../a', 'd/link')
    fs.linkSync('a', 'hard')
    const fd = fs.openSync('c')
    fs.renameSync('b', 'c')
    return [
      read('d/link'),
      fs.readlinkSync('d/link'),
      fs.lstatSync('d/link').isSymbolicLink(),
      fs.realpathSync('d/link') === fs.realpathSync('a'),
      fs.statSync('a').nlink,
      read(fd),
      read('c'),
    ]
  },
  attributes() {
    fs.chmodSync('a', '600')
    fs.utimesSync('a', 1, new Date(2000))
    const { mode, atimeMs, mtime } = fs.statSync('a')
    return [mode, atimeMs, mtime]
  },
  async errors(see) {
    fs.symlinkSync('loop', 'loop')
    for (const [call, ...given] of [
      ['readFile', 'none'],
      ['readFile', 'd'],
      ['readFile', 'a/b'],
      ['readFile', 'loop'],
      ['open', 'a', 'wx'],
      ['open', 'd', 'w'],
      ['open', 'a', 'q'],
      ['mkdir', 'd'],
      ['mkdir', 'x/y'],
      ['rmdir', 'd'],
      ['rmdir', 'a'],
      ['rm', 'd'],
      ['rename', 'a', 'd'],
      ['rename', 'd', 'a'],
      ['rename', 'd', 'd/in'],
      ['readdir', 'a'],
      ['readlink', 'a'],
      ['writeFile', 'a', 1],
      ['stat', undefined],
      ['access', ''],
    ])
      see(
        call,
        await failure(() => fs[`${call}Sync`](...given)),
        await failure(() => files[call](...given)),
      )
    const { message, errno, syscall, path } = await files.open('none').catch((error) => error)
    return [message, errno, syscall, path, await failure(() => fs.writeSync(fs.openSync('a'), 'x'))]
  },
  async 'a handle accepts an iterable and emits close'(see) {
    const handle = (await files.open('pieces', 'w')).on('close', () => see('closed'))
    await handle.writeFile(new Set(['a', 'b']))
    await handle.close()
    return text(fs.ReadStream('pieces'))
  },
  'a directory with a mode, and names as bytes'() {
    fs.mkdirSync('private/é', { recursive: true, mode: 0o700 })
    return [fs.statSync('private').mode & 0o777, fs.readdirSync('private', 'hex')]
  },
  async 'writes from an open listener follow queued writes'() {
    const target = fs.createWriteStream('order').on('open', () => target.end('b'))
    target.write('a')
    await event(target, 'close')
    return read('order')
  },
  async streams(see) {
    const target = fs.createWriteStream('copy')
    for (const name of ['open', 'ready', 'finish', 'close']) target.on(name, () => see(name))
    await pipeline(fs.createReadStream('a', { highWaterMark: 2 }), target)
    return [
      target.bytesWritten,
      await text(fs.createReadStream('copy', { start: 1, end: 4 })),
      (await event(fs.createReadStream('none'), 'error')).code,
    ]
  },
  async 'a handle closes its streams, and waits for them'(see) {
    for (const options of [{}, { flush: true }, { autoClose: false }]) {
      const handle = await files.open('handled', 'w')
      const target = handle.createWriteStream(options)
      for (const name of ['finish', 'close', 'error']) target.on(name, () => see(name))
      const closed = event(target, 'close')
      target.write('a')
      target.write('b')
      await handle.close()
      see(handle.fd, read('handled'))
      await closed
    }
    const handle = await files.open('handled')
    const source = handle.createReadStream()
    await handle.close()
    return [source.destroyed, handle.fd]
  },
  async 'the stream of a handle syncs after finish'(see) {
    const handle = await files.open('handled', 'w')
    const target = handle.createWriteStream({ flush: true })
    await event(target.end('a'), 'finish')
    await new Promise(process.nextTick)
    see(handle.fd >= 0)
    await event(target, 'close')
    return handle.fd
  },
  async 'a read stream has its range'(see) {
    fs.writeFileSync('range', 'abcdef')
    for (const range of [{ start: 2, end: 4 }, { start: 2 }, undefined]) {
      const stream = fs.createReadStream('range', range)
      see(`${stream.start} to ${stream.end}`, await text(stream))
    }
  },
})
