// `writeFile` and `appendFile` of `node:fs/promises` and of a `FileHandle`. Unlike the other forms,
// they accept streams and iterables, and write in chunks, between which other calls can run
// (`writeFileHandle` in Node's lib/internal/fs/promises.js).

import { toBuffer } from '../../shared/sockets/packets.ts'
import { createAbortError } from '../../shared/system-error.ts'
import { throwIfInterrupted } from '../emulated-process.ts'
import { Iteration } from '../loop/coroutines.ts'
import {
  checkData,
  type File,
  type FileOptions,
  findDescriptor,
  normalizeOptions,
  writeAll,
  writeToFile,
} from './content-operations.ts'
import { type IoSteps, waitForSource } from './io-steps.ts'

const CHUNK_SIZE_MAX = 512 * 1_024

class ChunkWriter {
  private readonly fd: number
  private readonly options: FileOptions
  private hasWritten = false

  constructor(fd: number, options: FileOptions) {
    this.fd = fd
    this.options = options
  }

  *writeBytes(bytes: Buffer): IoSteps<void> {
    let rest = bytes
    do {
      this.throwIfAborted()
      yield* writeAll(
        this.fd,
        rest.subarray(0, CHUNK_SIZE_MAX),
        this.hasWritten ? 'chunk' : 'write',
      )
      this.hasWritten = true
      rest = rest.subarray(CHUNK_SIZE_MAX)
    } while (rest.length > 0)
  }

  /** The equivalent of `for await`, which ends the source if a write fails. */
  *writeIterable(source: object): IoSteps<void> {
    let iteration: Iteration | undefined
    let hasValue = false
    function* readNext() {
      iteration ??= new Iteration(source)
      hasValue = iteration.accept(yield iteration.next())
    }
    try {
      for (yield* waitForSource(readNext); hasValue; yield* waitForSource(readNext)) {
        this.throwIfAborted()
        const { value } = iteration!
        const bytes = ArrayBuffer.isView(value)
          ? toBuffer(value)
          : Buffer.from(value as string, this.options.encoding ?? 'utf8')
        if (bytes.length > 0) yield* this.writeBytes(bytes)
        this.throwIfAborted()
      }
    } catch (error) {
      throwIfInterrupted()
      if (iteration) yield* waitForSource(() => iteration!.close(true))
      throw error
    }
  }

  private throwIfAborted(): void {
    const { signal } = this.options
    if (signal?.aborted) throw createAbortError(signal)
  }
}

function isIterable(data: unknown): data is object {
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return false
  return Symbol.asyncIterator in data || Symbol.iterator in data
}

function createChunkedWriter(flag: string) {
  return (file: File, data: unknown, rawOptions?: FileOptions): IoSteps<void> => {
    const options = normalizeOptions(rawOptions)
    // Node syncs only a file that this call has opened.
    const ignoresFlush = findDescriptor(file) !== undefined && 'on a FileHandle'
    if (isIterable(data))
      return writeToFile(file, flag, options, ignoresFlush, (fd) =>
        new ChunkWriter(fd, options).writeIterable(data),
      )
    checkData(data)
    return writeToFile(file, flag, options, ignoresFlush, (fd) =>
      new ChunkWriter(fd, options).writeBytes(toBuffer(data, options.encoding)),
    )
  }
}

export const chunkedWrites = {
  writeFile: createChunkedWriter('w'),
  appendFile: createChunkedWriter('a'),
}
