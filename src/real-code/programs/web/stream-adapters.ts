// Converts between writable Node.js streams and web streams. The `readable-stream` package, which
// provides `node:stream`, omits these functions.

import type { Duplex, Writable } from 'node:stream'
import type * as WebStreams from 'node:stream/web'
import { getWebStreams, stream, toWebReadable } from '../builtins/streams.ts'
import { syncsOnClose } from '../files/file-streams.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'

function toWebWritable(target: Writable): WebStreams.WritableStream {
  const toPromise = (start: (done: (error?: Error | null) => void) => void) =>
    new TypedEmulatedPromise<void>((resolve, reject) =>
      start((error) => (error ? reject(error) : resolve())),
    )
  return new (getWebStreams().WritableStream)({
    start(controller) {
      target.on('error', (error) => controller.error(error))
    },
    write: (chunk) => toPromise((done) => target.write(chunk, done)),
    close: () =>
      toPromise((done) =>
        syncsOnClose(target) ? stream.finished(target.end(), done) : target.end(done),
      ),
    abort(reason) {
      target.destroy(reason)
    },
  })
}

function fromWebWritable(target: WebStreams.WritableStream, options?: object): Writable {
  const writer = target.getWriter()
  return new stream.Writable({
    ...options,
    write: (chunk, _encoding, done) => writer.write(chunk).then(() => done(), done),
    final: (done) => writer.close().then(() => done(), done),
    destroy: (error, done) => writer.abort(error).then(() => done(error), done),
  })
}

export function toWebPair(duplex: Duplex): WebStreams.ReadableWritablePair {
  return { readable: toWebReadable(duplex), writable: toWebWritable(duplex) }
}

/** Adds `toWeb` and `fromWeb` to `Writable` and `Duplex`. */
export function installStreamAdapters(): void {
  Object.assign(stream.Writable, { toWeb: toWebWritable, fromWeb: fromWebWritable })
  Object.assign(stream.Duplex, {
    toWeb: toWebPair,
    fromWeb: ({ readable, writable }: WebStreams.ReadableWritablePair, options?: object) =>
      stream.Duplex.from({
        readable: stream.Readable.fromWeb(readable, options),
        writable: fromWebWritable(writable, options),
      } as never),
  })
}
