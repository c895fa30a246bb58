// The stream modules of Node.js, on the emulated event loop.

import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type NodeStream from 'node:stream'
import type * as WebStreams from 'node:stream/web'
import stringDecoder from 'node:string_decoder'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { toBuffer } from '../../shared/sockets/packets.ts'
import { createAbortError } from '../../shared/system-error.ts'
import { unsupported } from '../emulated-process.ts'
import { ProgramModules } from '../loader/modules.ts'
import { ProjectImage } from '../loader/project-image.ts'
import { type Coroutine, EmulatedAsyncGenerator, Iteration, spawn } from '../loop/coroutines.ts'
import { nextTick } from '../loop/jobs.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { runtime } from '../realm/lowered-operations.ts'
import { share } from '../realm/patches.ts'
import { exposeStreamState } from '../web/stream-state.ts'
import { buffer } from './buffer.ts'
import { EventEmitter } from './events.ts'
import { queueMicrotask, timers } from './timers.ts'

/**
 * Loads a package through the program loader, once for all processes. The package must have no
 * module-level state.
 */
function loadSharedLibrary(
  name: string,
  amend?: (virtualPath: string) => string | undefined,
): unknown {
  const process = { nextTick, env: {} }
  const global = {
    ...timers,
    Promise: TypedEmulatedPromise,
    Function,
    Math,
    AbortController,
    AbortSignal,
    DOMException,
    process,
    queueMicrotask,
  }
  const provided: Record<string, unknown> = {
    'abort-controller': global,
    // The library only tests for this class, to accept a `Blob` as the source of a stream.
    buffer: { Buffer: buffer.Buffer, Blob: class {} },
    events: EventEmitter,
    process,
    stream: null,
    string_decoder: stringDecoder,
  }
  const path = libraryRequire.resolve(name)
  const image = ProjectImage.forFolder(dirname(path))
  const modules = new ProgramModules({
    image,
    global: Object.assign(global, { globalThis: global }),
    getBuiltin: (specifier) => provided[specifier.replace(/\/$/, '')],
    ...(amend && { readWrittenFile: amend }),
    // The library is trusted not to modify shared objects, so replace the write-tracking helpers
    // with the identity function (`same`).
    runtime: { ...runtime, changing: runtime.same, reflecting: runtime.same },
  })
  return modules.load(image.source(path)).exports
}

/**
 * In Node.js 26, `read()` returns one chunk unless the stream decodes text, whereas the package
 * joins all that it has buffered. The function that decides this is private, so its text is changed.
 */
function amendRead(virtualPath: string): string | undefined {
  if (!virtualPath.endsWith('/streams/readable.js')) return undefined
  const path = libraryRequire.resolve('readable-stream/lib/internal/streams/readable.js')
  const text = readFileSync(path, 'utf8')
  const condition = 'if (state.flowing && state.length)'
  if (!text.includes(condition))
    throw new Error('lightcone cannot use this version of readable-stream. Install 4.8.0.')
  return text.replace(condition, 'if ((state.flowing || !state.decoder) && state.length)')
}

/**
 * `node:stream`, loaded from the `readable-stream` package so that it uses emulated promises. The
 * rest of this file brings it closer to Node.js 26.
 */
export const stream = (
  loadSharedLibrary('readable-stream', amendRead) as { Stream: typeof NodeStream }
).Stream

stream.setDefaultHighWaterMark(false, 65_536)

let web: typeof WebStreams | undefined

/** `node:stream/web`. */
export function getWebStreams(): typeof WebStreams {
  // All processes use this library; `share` tracks a program's changes so that they can be
  // reverted.
  web ??= share(exposeStreamState(loadWebStreams()))
  return web
}

function loadWebStreams(): typeof WebStreams {
  const library = loadSharedLibrary('web-streams-polyfill') as typeof WebStreams
  // Its iterators do not inherit their disposal from the language's prototype.
  Object.getPrototypeOf(new library.ReadableStream().values())[Symbol.asyncDispose] =
    EmulatedAsyncGenerator.prototype[Symbol.asyncDispose]
  return library
}

/** Converts an iterable to a web `ReadableStream`. */
export function toWeb(
  source: AsyncIterable<unknown> | Iterable<unknown>,
): WebStreams.ReadableStream {
  return getWebStreams().ReadableStream.from(source)
}

/** `Readable.toWeb`. With the type `bytes`, the result allows a BYOB reader. */
export function toWebReadable(
  source: NodeStream.Readable,
  options?: { readonly type?: 'bytes' },
): WebStreams.ReadableStream {
  // A duplex stream can still write after its readable side has ended.
  const chunks = stream.Readable.prototype.iterator.call(source, { destroyOnReturn: false })
  const start = (controller: WebStreams.ReadableByteStreamController) => {
    // The listener of `error` that this adds stays, so a later error is not thrown.
    stream.finished(source, { writable: false }, (error) => {
      if (error)
        controller.error(error.code === 'ERR_STREAM_PREMATURE_CLOSE' ? createAbortError() : error)
    })
  }
  const pull = (controller: WebStreams.ReadableByteStreamController) =>
    chunks.next().then(({ done, value }) => {
      // A byte stream detaches the memory of a chunk, which other buffers may share.
      const isBytes = Buffer.isBuffer(value) && !source.readableObjectMode
      if (!done) return controller.enqueue(isBytes ? new Uint8Array(value) : value)
      controller.close()
      controller.byobRequest?.respond(0)
    })
  const cancel = (reason?: Error) => {
    source.destroy(reason ?? createAbortError())
  }
  return new (getWebStreams().ReadableStream)(
    { type: options?.type as 'bytes', start, pull, cancel },
    { highWaterMark: 0 },
  )
}

Reflect.deleteProperty(stream.Readable.prototype, 'asIndexedPairs')

for (const name of ['pause', 'resume'] as const) {
  const change = stream.Readable.prototype[name]
  stream.Readable.prototype[name] = function () {
    return this.destroyed ? this : change.call(this)
  }
}

// The `readable-stream` package omits these.
Object.assign(stream.Writable.prototype, {
  [Symbol.asyncDispose](this: NodeStream.Writable): Promise<void> {
    if (!this.destroyed) this.destroy(this.writableFinished ? undefined : createAbortError())
    return stream.promises.finished(this).catch((error) => {
      if (error.name !== 'AbortError') throw error
    })
  },
})

Object.assign(stream.Readable, {
  toWeb: toWebReadable,
  fromWeb: (source: AsyncIterable<unknown>, options?: object) =>
    stream.Readable.from(source, { objectMode: false, ...options }),
})

Object.assign(stream, {
  // The package asks this whether a chunk is binary, as every typed array and `DataView` is.
  _isUint8Array: ArrayBuffer.isView,
  setDefaultHighWaterMark: unsupported(
    'stream.setDefaultHighWaterMark',
    'give each stream its highWaterMark',
  ),
})

function collectBytes(source: unknown): Promise<Buffer> {
  return spawn(function* (): Coroutine<Buffer> {
    const chunks: Buffer[] = []
    // The equivalent of `for await`, on emulated promises.
    const iteration = new Iteration(source)
    while (iteration.accept(yield iteration.next()))
      chunks.push(toBuffer(iteration.value as string))
    return Buffer.concat(chunks)
  }) as unknown as Promise<Buffer>
}

/** `node:stream/consumers`. */
export const consumers = {
  buffer: collectBytes,
  arrayBuffer: (source: unknown) =>
    collectBytes(source).then((bytes) => new Uint8Array(bytes).buffer),
  text: (source: unknown) => collectBytes(source).then(String),
  json: (source: unknown): Promise<unknown> =>
    collectBytes(source).then((bytes) => JSON.parse(String(bytes))),
}
