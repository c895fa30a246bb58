import fs from 'node:fs'
import { text } from 'node:stream/consumers'
import zlib from 'node:zlib'
import { each, event } from '../cases.mjs'

function acceptsNew(factory) {
  try {
    Reflect.construct(Object, [], factory)
    return true
  } catch {
    return false
  }
}

await each({
  async 'file streams with new'() {
    await event(new fs.createWriteStream('a').end('x'), 'close')
    return event(new fs.createReadStream('a', 'utf8'), 'data')
  },
  async 'the classes of zlib without new'(see) {
    for (const [Compressor, Decompressor] of [
      [zlib.Gzip, zlib.Gunzip],
      [zlib.Deflate, zlib.Inflate],
      [zlib.DeflateRaw, zlib.InflateRaw],
      [zlib.BrotliCompress, zlib.BrotliDecompress],
      [zlib.Gzip, zlib.Unzip],
    ]) {
      const output = Compressor().end('a').pipe(Decompressor())
      see(Decompressor.name, output.constructor === Decompressor, await text(output))
    }
  },
  'the factories that accept new'(see) {
    for (const name of 'crypto dgram fs http https module net readline tls vm zlib'.split(' ')) {
      const exports = process.getBuiltinModule(name)
      const factories = Object.keys(exports).filter((key) =>
        /^(create|connect|get$|request$)/.test(key),
      )
      see(name, factories.filter((key) => !acceptsNew(exports[key])).sort())
    }
  },
})
