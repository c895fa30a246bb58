// `node:fs/promises` on the simulated disk.

import type { FileReadResult } from 'node:fs/promises'
import { fromKeys } from '../../../simulator/data/collections.ts'
import { EventEmitter } from '../builtins/events.ts'
import { guardOptions } from '../builtins/option-guards.ts'
import { Interface } from '../builtins/readline.ts'
import { stream, toWebReadable } from '../builtins/streams.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { share } from '../realm/patches.ts'
import { chunkedWrites } from './chunked-writes.ts'
import { getRemovalArgs } from './directory-operations.ts'
import { callWithPromise, type FsOperation, fsOperations } from './dispatch.ts'
import { fileConstants } from './file-constants.ts'
import {
  createReadStream,
  createWriteStream,
  openStreams,
  type StreamOwner,
} from './file-streams.ts'

const operations = { ...fsOperations, ...chunkedWrites } as Record<string, FsOperation>

function callOperation(name: string, args: unknown[]): Promise<unknown> {
  return callWithPromise(name, args, operations[name])
}

class FileHandle extends EventEmitter implements StreamOwner {
  fd: number
  declare readonly read: () => Promise<FileReadResult<Buffer>>
  readonly #streams: StreamOwner[typeof openStreams] = new Set()
  /** The result of a `close` that waits for the streams. */
  #closing: Promise<unknown> | undefined
  #finishClosing: ((closed: Promise<unknown>) => void) | undefined
  readonly #inFlight = new Set<Promise<unknown>>()

  static {
    const unprefixed = ['read', 'readv', 'write', 'writev', 'readFile', 'writeFile', 'appendFile']
    for (const name of [
      ...unprefixed,
      'stat',
      'sync',
      'datasync',
      'truncate',
      'chmod',
      'chown',
      'utimes',
    ])
      Reflect.set(FileHandle.prototype, name, function (this: FileHandle, ...args: unknown[]) {
        const call = callOperation(unprefixed.includes(name) ? name : `f${name}`, [
          this.fd,
          ...args,
        ])
        this.#inFlight.add(call)
        return call.finally(() => this.#inFlight.delete(call))
      })
  }

  constructor(fd: number) {
    super()
    this.fd = fd
  }

  get [openStreams](): StreamOwner[typeof openStreams] {
    return this.#streams
  }

  /** Closes its streams, and waits for them and for pending operations before closing. */
  close(): Promise<unknown> {
    if (this.#streams.size > 0) return this.#closing ?? this.#closeStreams()
    const { fd } = this
    this.fd = -1
    if (fd >= 0 && this.#closing === undefined) this.emit('close')
    const closed = TypedEmulatedPromise.allSettled(this.#inFlight).then(() =>
      fd < 0 ? undefined : callWithPromise('close', [fd]),
    )
    if (this.#finishClosing === undefined) return closed
    this.#finishClosing(closed)
    // As in Node.js, the last stream emits `close` without waiting.
    return TypedEmulatedPromise.resolve()
  }

  /** The last of them calls `close` again. */
  #closeStreams(): Promise<unknown> {
    this.#closing = new TypedEmulatedPromise((resolve) => {
      this.#finishClosing = resolve
    })
    for (const each of this.#streams) each.close()
    this.emit('close')
    return this.#closing
  }

  createReadStream(options?: object): NodeJS.ReadableStream {
    return createReadStream('', { ...options, fd: this })
  }

  createWriteStream(options?: object): NodeJS.WritableStream {
    return createWriteStream('', { ...options, fd: this })
  }

  readableWebStream({ autoClose = false } = {}): object {
    const source = new stream.Readable({
      highWaterMark: 0,
      read: () =>
        this.read().then(
          ({ buffer, bytesRead }) =>
            source.push(bytesRead > 0 ? buffer.subarray(0, bytesRead) : null),
          (error: Error) => source.destroy(error),
        ),
    })
    if (autoClose) source.once('close', () => this.close())
    return toWebReadable(source, { type: 'bytes' })
  }

  readLines(options?: object): Interface {
    return new Interface(this.createReadStream(options))
  }

  [Symbol.asyncDispose](): Promise<unknown> {
    return this.close()
  }
}

guardOptions('fs/promises.FileHandle#', FileHandle.prototype)

// All processes use this class, so a program's changes to it must be tracked and reverted.
share(FileHandle)

const pathOperationNames = Object.keys(fsOperations).filter(
  (name) => !/^(f.*|readv?|writev?|close)$/.test(name),
)

/** `node:fs/promises`. */
export const fsPromises = {
  constants: fileConstants,
  ...fromKeys(
    pathOperationNames,
    (name) =>
      (...args: unknown[]) =>
        callOperation(name, args),
  ),
  mkdtempDisposable: (...args: unknown[]): Promise<object> =>
    callOperation('mkdtemp', args).then((path) => {
      const removal = getRemovalArgs(path as string)
      const remove = () => callOperation('rm', [...removal])
      return { path, remove, [Symbol.asyncDispose]: remove }
    }),
  open: (...args: unknown[]): Promise<unknown> =>
    callWithPromise('open', args).then((fd) => new FileHandle(fd as number)),
}
