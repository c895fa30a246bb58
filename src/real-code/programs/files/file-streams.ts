// `fs.ReadStream` and `fs.WriteStream` on the simulated disk.

import type { Duplex } from 'node:stream'
import { inherits } from 'node:util'
import { toBuffer } from '../../shared/sockets/packets.ts'
import { createCodedError } from '../../shared/system-error.ts'
import type { Callback } from '../builtins/callbacks.ts'
import { stream } from '../builtins/streams.ts'
import { currentProcess } from '../emulated-process.ts'
import { nextTick } from '../loop/jobs.ts'
import { normalizeOptions } from './content-operations.ts'
import { callWithCallback } from './dispatch.ts'
import type { Path } from './open-files.ts'

/** The key of the streams that use a `FileHandle`. It stays open until they have closed. */
export const openStreams: unique symbol = Symbol('openStreams')

export interface StreamOwner {
  readonly fd: number
  readonly [openStreams]: Set<{ close(): void }>
  close(): Promise<unknown>
}

interface Options {
  readonly fd?: number | StreamOwner
  readonly flags?: string
  readonly mode?: number
  readonly start?: number
  readonly end?: number
  readonly encoding?: BufferEncoding
  readonly autoClose?: boolean
  readonly flush?: boolean
}

interface FileStream extends Duplex {
  readonly options: Options
  readonly path: Path
  readonly flags: string
  fd: number | null
  pending: boolean
  bytesRead: number
  bytesWritten: number
  close(): void
}

function initializeStream(
  fileStream: FileStream,
  Class: unknown,
  path: Path,
  flags: string,
  options: Options,
  defaults: object,
): Duplex {
  // The stream opens its file later, in a callback that inherits this source line.
  currentProcess().describer?.notes.captureOrigin()
  const { fd = null, autoClose = true } = options
  Object.assign(fileStream, {
    path,
    options,
    flags: options.flags ?? flags,
    fd: Object(fd).fd ?? fd,
    pending: fd === null,
    bytesRead: 0,
    bytesWritten: 0,
  })
  Reflect.apply(Class as () => void, fileStream, [
    { ...defaults, ...options, autoDestroy: autoClose },
  ])
  if (typeof fd === 'object') fd?.[openStreams].add(fileStream)
  return fileStream
}

// These are functions, not classes, because the widely used graceful-fs calls them on its own
// objects.
export function ReadStream(this: FileStream, path: Path, rawOptions?: Options): Duplex {
  if (!(this instanceof stream.Readable)) return createReadStream(path, rawOptions)
  const options: Options = normalizeOptions(rawOptions)
  // form-data computes the length of a request's body from these. `expose` does not copy them.
  Object.defineProperties(this, {
    start: { value: options.start, writable: true, configurable: true },
    end: { value: options.end ?? Infinity, writable: true, configurable: true },
  })
  return initializeStream(this, stream.Readable, path, 'r', options, { highWaterMark: 65_536 })
}

export function WriteStream(this: FileStream, path: Path, rawOptions?: Options): Duplex {
  if (!(this instanceof stream.Writable)) return createWriteStream(path, rawOptions)
  const options = normalizeOptions(rawOptions)
  return initializeStream(this, stream.Writable, path, 'w', options, {
    defaultEncoding: options.encoding,
  })
}

inherits(ReadStream, stream.Readable)
inherits(WriteStream, stream.Writable)

const commonMethods = {
  _construct(this: FileStream, done: Callback): void {
    if (this.fd !== null) done(null)
    else
      callWithCallback('open', [this.path, this.flags, this.options.mode], (error, fd) => {
        this.fd = error ? null : (fd as number)
        // Writes from `open` listeners must follow the writes that are already queued.
        nextTick(done, error)
        if (error) return
        this.pending = false
        this.emit('open', fd)
        this.emit('ready')
      })
  },
  _destroy(this: FileStream, error: unknown, done: Callback): void {
    const { fd, options } = this
    this.fd = null
    if (fd === null) done(error)
    else if (options.fd && typeof options.fd === 'object') {
      options.fd[openStreams].delete(this)
      options.fd.close().then(() => done(error), done)
    } else callWithCallback('close', [fd], (closeError) => done(error ?? closeError))
  },
  close(this: FileStream, callback: () => void = () => {}): void {
    stream.finished(this, () => callback())
    if (this.writable) this.end(() => this.destroy())
    else if (!this.writableEnded || this.writableFinished) this.destroy()
    else this.once('finish', () => this.destroy())
  },
}

Object.assign(ReadStream.prototype, commonMethods, {
  _read(this: FileStream, size: number): void {
    const { start, end = Infinity } = this.options
    const position = (start ?? 0) + this.bytesRead
    const buffer = Buffer.alloc(Math.max(0, Math.min(size, end + 1 - position)))
    callWithCallback(
      'read',
      [this.fd, buffer, start === undefined ? {} : { position }],
      (error, count) => {
        if (error) this.destroy(error as Error)
        else {
          this.bytesRead += count as number
          this.push(count === 0 ? null : buffer.subarray(0, count as number))
        }
      },
    )
  },
})

/** Continues after a short write, like `writevAll` in Node's `internal/fs/streams`. */
function writeAll(fileStream: FileStream, chunks: Buffer[], done: Callback): void {
  const { fd, options, bytesWritten } = fileStream
  const position = options.start === undefined ? null : options.start + bytesWritten
  const data = Buffer.concat(chunks.map((chunk) => toBuffer(chunk)))
  callWithCallback('writev', [fd, [data], position], (error, count = 0) => {
    fileStream.bytesWritten += count as number
    if (error || count === data.length) done(error)
    else if (fileStream.destroyed)
      done(
        createCodedError('ERR_STREAM_DESTROYED', 'Cannot call write after a stream was destroyed'),
      )
    else writeAll(fileStream, [data.subarray(count as number)], done)
  })
}

/** Whether this is a file's stream with `flush`, which syncs as it closes the file, after `finish`. */
export function syncsOnClose(target: object): boolean {
  return target instanceof WriteStream && (target as FileStream).options.flush === true
}

Object.assign(WriteStream.prototype, commonMethods, {
  destroySoon: stream.Writable.prototype.end,
  _writev(this: FileStream, chunks: { chunk: Buffer }[], done: Callback): void {
    writeAll(
      this,
      chunks.map(({ chunk }) => chunk),
      done,
    )
  },
  _final(this: FileStream, done: Callback): void {
    done(null)
  },
  _destroy(this: FileStream, error: unknown, done: Callback): void {
    const close = (syncError?: unknown) =>
      commonMethods._destroy.call(this, error ?? syncError, done)
    if (syncsOnClose(this) && this.fd !== null) callWithCallback('fsync', [this.fd], close)
    else close()
  },
  close(this: FileStream, callback: () => void = () => {}): void {
    if (!syncsOnClose(this)) commonMethods.close.call(this, callback)
    else if (this.closed) nextTick(callback)
    else {
      if (this.options.autoClose === false) this.once('finish', () => this.destroy())
      this.once('close', callback).end()
    }
  },
})

export const createReadStream = (...args: unknown[]): Duplex => Reflect.construct(ReadStream, args)
export const createWriteStream = (...args: unknown[]): Duplex =>
  Reflect.construct(WriteStream, args)
