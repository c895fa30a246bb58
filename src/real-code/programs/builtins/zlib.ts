// `node:zlib`. Native streams work on the real thread pool, so these drive the native codec through
// its synchronous interface instead.

import zlib, { constants } from 'node:zlib'
import { startLocalWork } from '../../shared/loop/local-work.ts'
import { createCodedError } from '../../shared/system-error.ts'
import { currentProcess } from '../emulated-process.ts'
import { nextTick } from '../loop/jobs.ts'
import { makeCallable } from './callable-classes.ts'
import { type Callback, toCallbackArgs, withOptionalCallback } from './callbacks.ts'
import { stream } from './streams.ts'

/** The undocumented members of a native stream, on which Node.js's `…Sync` functions are built. */
interface NativeCodec {
  readonly _handle: {
    writeSync(
      flush: number,
      ...inputAndOutput: [Buffer, number, number, Buffer, number, number]
    ): void
    reset(): void
    close(): void
    onerror(message: string, errno: number, code: string): void
  }
  /** The unused bytes of the output and of the input after the latest `writeSync`. */
  readonly _writeState: Uint32Array
  /** The flush modes of an ordinary write, of the end, and of `flush()`. */
  readonly _defaultFlushFlag: number
  readonly _finishFlushFlag: number
  readonly _defaultFullFlushFlag: number
}

type CodecClass = new (options?: object) => NativeCodec

const NO_BYTES = Buffer.alloc(0)
const OUTPUT_CHUNK_SIZE = 65_536

/** The flush mode of each empty chunk that stands for a call of `flush()`. */
const flushModes = new WeakMap<object, number>()

const isCompressor = (name: string) => /^(gzip|deflate)|Compress$/.test(name)

/** A stream of `zlib`. A compressor holds its input until it is flushed or ended. */
class CodecStream extends stream.Transform {
  bytesWritten = 0
  /** minizlib, which `tar` uses, replaces this `close` while it calls `_processChunk`. */
  readonly _handle = { close() {} }
  readonly #name: string
  readonly #codec: NativeCodec
  readonly #isCompressor: boolean
  readonly #heldInput: Buffer[] = []
  #error: Error | null = null

  constructor(name: string, Codec: CodecClass, options?: object) {
    super()
    this.#name = name
    this.#isCompressor = isCompressor(name)
    this.#codec = new Codec(options)
    this.#codec._handle.onerror = (message, errno, code) => {
      this.#error = Object.assign(createCodedError(code, message), { errno })
    }
  }

  flush(mode?: number | Callback, callback?: Callback): void {
    const done = typeof mode === 'function' ? mode : callback
    if (this.writableEnded) {
      if (done) stream.finished(this, { readable: false }, () => done(null))
      return
    }
    const marker = Buffer.alloc(0)
    flushModes.set(marker, typeof mode === 'number' ? mode : this.#codec._defaultFullFlushFlag)
    this.write(marker, done)
  }

  reset(): void {
    this.#heldInput.length = 0
    this.#codec._handle.reset()
  }

  close(callback?: Callback): void {
    if (callback) stream.finished(this, () => callback(null))
    this.destroy()
  }

  params(): never {
    return currentProcess().abortUnsupported('params() of a zlib stream', 'create another stream')
  }

  /** Feeds bytes to the codec, and returns its output. */
  _processChunk(input: Buffer, flushMode: number): Buffer {
    if (this.destroyed) throw createCodedError('ERR_STREAM_DESTROYED', 'zlib binding closed')
    if (this.#isCompressor) currentProcess().warnVersionDependent('compressed bytes')
    const { _handle: handle, _writeState: unused } = this.#codec
    const outputs: Buffer[] = []
    let offset = 0
    do {
      const output = Buffer.allocUnsafeSlow(OUTPUT_CHUNK_SIZE)
      handle.writeSync(flushMode, input, offset, input.length - offset, output, 0, output.length)
      if (this.#error !== null) throw this.#error
      outputs.push(output.subarray(0, output.length - unused[0]!))
      offset = input.length - unused[1]!
    } while (unused[0] === 0)
    this.bytesWritten += offset
    return Buffer.concat(outputs)
  }

  override _transform(chunk: Buffer, _encoding: unknown, done: (error?: Error) => void): void {
    const flushMode = flushModes.get(chunk) ?? this.#codec._defaultFlushFlag
    this.#heldInput.push(chunk)
    if (this.#isCompressor && flushMode === constants.Z_NO_FLUSH) done()
    // Callers add their listeners after they write, as the native output is asynchronous.
    else nextTick(() => this.#startWork(flushMode, done))
  }

  override _flush(done: (error?: Error) => void): void {
    this.#startWork(this.#codec._finishFlushFlag, done)
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#codec._handle.close()
    done(error)
  }

  /** The work takes no time, unless `races()` delays it. */
  #startWork(flushMode: number, done: (error?: Error) => void): void {
    const owner = currentProcess()
    const { delay, finish } = startLocalWork(owner.host, { name: `zlib.${this.#name}` }, () =>
      this.#emitOutput(flushMode, done),
    )
    if (delay === 0) finish()
    else owner.scheduleRequest('system', delay, finish)
  }

  #emitOutput(flushMode: number, done: (error?: Error) => void): void {
    const input = Buffer.concat(this.#heldInput.splice(0))
    const [error, output = NO_BYTES] = toCallbackArgs(() => this._processChunk(input, flushMode))
    if ((output as Buffer).length > 0) this.push(output)
    done((error as Error | null) ?? undefined)
  }
}

/** Builds the synchronous, callback and stream forms of each `node:zlib` codec. */
export function createZlib(realZlib: Record<string, unknown>): object {
  const exports: Record<string, unknown> = {}
  for (const name of Object.keys(realZlib).filter((key) => `${key}Sync` in realZlib)) {
    const className = name[0]!.toUpperCase() + name.slice(1)
    // `createZipArchive` has a synchronous form too, but is no codec.
    if (!(className in realZlib)) continue
    const runSync = (bytes: Buffer, options?: object) => {
      if (isCompressor(name)) currentProcess().warnVersionDependent('compressed bytes')
      return (realZlib[`${name}Sync`] as (...args: unknown[]) => Buffer)(bytes, options)
    }
    class Codec extends CodecStream {
      constructor(options?: object) {
        super(name, realZlib[className] as CodecClass, options)
      }
    }
    exports[`${name}Sync`] = runSync
    exports[name] = withOptionalCallback(`zlib.${name}`, runSync)
    exports[className] = makeCallable(Object.defineProperty(Codec, 'name', { value: className }))
    exports[`create${className}`] = (options?: object) => new Codec(options)
  }
  return exports
}

let codecs: Record<string, (options?: object) => CodecStream> | undefined

/** Creates a stream of `zlib` by the name of its class, such as `Gunzip`. */
export function createCodecStream(className: string, options?: object): CodecStream {
  codecs ??= createZlib({ ...zlib }) as NonNullable<typeof codecs>
  return codecs[`create${className}`]!(options)
}
