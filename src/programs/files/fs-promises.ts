// `node:fs/promises` on the simulated disk.

import { fromKeys } from '../../simulator/data/collections.ts'
import { EventEmitter } from '../builtins/events.ts'
import { Interface } from '../builtins/readline.ts'
import { consumers } from '../builtins/streams.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { share } from '../realm/patches.ts'
import { callWithPromise, fsOperations } from './dispatch.ts'
import { fileConstants } from './file-constants.ts'
import { createReadStream, createWriteStream } from './file-streams.ts'

/** Calls an `fs` operation, first buffering its data if that is a stream or iterable. */
function callWithBufferedData(name: string, [file, data, ...rest]: unknown[]): Promise<unknown> {
  const call = (bufferedData: unknown) => callWithPromise(name, [file, bufferedData, ...rest])
  const isIterable =
    /^(write|append)File$/.test(name) && typeof data === 'object' && !ArrayBuffer.isView(data)
  return isIterable ? consumers.buffer(data).then(call) : call(data)
}

class FileHandle extends EventEmitter {
  fd: number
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
        const call = callWithBufferedData(unprefixed.includes(name) ? name : `f${name}`, [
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

  /** Waits for pending operations before closing. */
  close(): Promise<unknown> {
    const { fd } = this
    this.fd = -1
    if (fd >= 0) this.emit('close')
    return TypedEmulatedPromise.allSettled(this.#inFlight).then(() =>
      fd < 0 ? undefined : callWithPromise('close', [fd]),
    )
  }

  createReadStream(options?: object): NodeJS.ReadableStream {
    return createReadStream('', { ...options, fd: this })
  }

  createWriteStream(options?: object): NodeJS.WritableStream {
    return createWriteStream('', { ...options, fd: this })
  }

  readLines(options?: object): Interface {
    return new Interface(this.createReadStream(options))
  }

  [Symbol.asyncDispose](): Promise<unknown> {
    return this.close()
  }
}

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
        callWithBufferedData(name, args),
  ),
  open: (...args: unknown[]): Promise<unknown> =>
    callWithPromise('open', args).then((fd) => new FileHandle(fd as number)),
}
