// The `fs` operations on file contents. Each is a generator that yields the kind of disk I/O that
// it waits for.

import { constants } from 'node:fs'
import { getOutput } from '../builtins/standard-streams.ts'
import { toBuffer } from '../sockets/packets.ts'
import { createAbortError, createInvalidArgTypeError } from '../system-error.ts'
import type { IoSteps } from './io-steps.ts'
import { metadataWrites } from './metadata-operations.ts'
import { getOpenFiles, type Path } from './open-files.ts'

type Data = string | ArrayBufferView
type File = Path | number | { readonly fd: number }

interface FileOptions {
  readonly encoding?: BufferEncoding | null
  readonly flag?: string
  readonly mode?: number
  readonly flush?: boolean
  readonly signal?: AbortSignal
}

export function normalizeOptions<Options>(options: Options | BufferEncoding | undefined): Options {
  return (typeof options === 'string' ? { encoding: options } : (options ?? {})) as Options
}

const parsePosition = (value: unknown) =>
  typeof value === 'number' || typeof value === 'bigint' ? Number(value) : -1

/**
 * Parses the offset, length and position arguments of `read` and `write`, given positionally or as
 * an object.
 */
function parseBufferArgs(view: ArrayBufferView, args: unknown[]): [Buffer, number] {
  const [first, second, third] = args
  const { offset, length, position } = Object(
    first && typeof first === 'object' ? first : { offset: first, length: second, position: third },
  )
  return [
    toBuffer(view)
      .subarray(offset ?? 0)
      .subarray(0, length ?? undefined),
    parsePosition(position),
  ]
}

function* fsync(fd: number): IoSteps<void> {
  const { inode } = getOpenFiles().getOpenFile(fd, 'fsync')
  const { volume } = getOpenFiles()
  const startedAt = volume.time
  yield 'fsync'
  volume.sync(inode, startedAt)
}

function* write(fd: number, data: Data, ...args: unknown[]): IoSteps<number> {
  const [bytes, position] =
    typeof data === 'string'
      ? [toBuffer(data, args[1] as BufferEncoding), parsePosition(args[0])]
      : parseBufferArgs(data, args)
  if (fd === 1 || fd === 2) {
    getOutput().write(fd, bytes.toString())
    return bytes.length
  }
  yield 'write'
  const { count, needsSync } = getOpenFiles().write(fd, bytes, position)
  if (needsSync) yield* fsync(fd)
  return count
}

function* read(fd: number, view: ArrayBufferView, ...args: unknown[]): IoSteps<number> {
  const [target, position] = parseBufferArgs(view, args)
  yield 'read'
  return getOpenFiles().read(fd, target.length, position).copy(target)
}

/**
 * Runs `use` with a descriptor for `file`. If `file` is a path, opens it first and closes it
 * afterwards.
 */
function* withOpenFile<Result>(
  file: File,
  defaultFlag: string,
  { flag, mode, signal }: FileOptions,
  use: (fd: number) => IoSteps<Result>,
): IoSteps<Result> {
  if (signal?.aborted) throw createAbortError(signal)
  const fdOrPath: unknown = Object(file).fd ?? file
  if (typeof fdOrPath === 'number') return yield* use(fdOrPath)
  yield 'read'
  const fd = metadataWrites.open(file as Path, flag ?? defaultFlag, mode)
  try {
    if (signal?.aborted) throw createAbortError(signal)
    return yield* use(fd)
  } finally {
    getOpenFiles().close(fd)
  }
}

function readFile(file: File, rawOptions?: FileOptions): IoSteps<Data> {
  const options = normalizeOptions(rawOptions)
  return withOpenFile(file, 'r', options, function* (fd) {
    yield 'read'
    const bytes = getOpenFiles().read(fd, Infinity, -1)
    return options.encoding ? bytes.toString(options.encoding) : Buffer.from(bytes)
  })
}

function createFileWriter(flag: string) {
  return (file: File, data: Data, rawOptions?: FileOptions): IoSteps<void> => {
    if (typeof data !== 'string' && !ArrayBuffer.isView(data))
      throw createInvalidArgTypeError('data', 'string', data)
    const options = normalizeOptions(rawOptions)
    return withOpenFile(file, flag, options, function* (fd) {
      let rest = toBuffer(data, options.encoding)
      do rest = rest.subarray(yield* write(fd, rest))
      while (rest.length > 0)
      if (options.flush) yield* fsync(fd)
    })
  }
}

/** The `fs` operations that read and write file contents. */
export const contentOperations = {
  read,
  write,
  fsync,
  fdatasync: fsync,
  readFile,
  writeFile: createFileWriter('w'),
  appendFile: createFileWriter('a'),
  writev: (fd: number, views: ArrayBufferView[], position?: number) =>
    write(fd, Buffer.concat(views.map((view) => toBuffer(view))), { position }),
  *readv(fd: number, views: ArrayBufferView[], position?: number): IoSteps<number> {
    let count = 0
    for (const view of views)
      count += yield* read(fd, view, {
        position: typeof position === 'number' ? position + count : null,
      })
    return count
  },
  *copyFile(from: Path, to: Path, mode = 0): IoSteps<void> {
    yield* createFileWriter(mode & constants.COPYFILE_EXCL ? 'wx' : 'w')(to, yield* readFile(from))
  },
}
