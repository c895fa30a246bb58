// The `fs` operations on file contents. Each is a generator that yields the kind of disk I/O that
// it waits for.

import { constants } from 'node:fs'
import { toBuffer } from '../../shared/sockets/packets.ts'
import {
  createAbortError,
  createFileError,
  createInvalidArgTypeError,
} from '../../shared/system-error.ts'
import { getOutput } from '../builtins/standard-streams.ts'
import { currentProcess } from '../emulated-process.ts'
import { noteFileRead } from '../variables.ts'
import type { IoSteps } from './io-steps.ts'
import { metadataWrites } from './metadata-operations.ts'
import { getOpenFiles, type Path, pathToString } from './open-files.ts'

type Data = string | ArrayBufferView
export type File = Path | number | { readonly fd: number }

export interface FileOptions {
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
  return yield* writeOnce(fd, bytes, position, 'write')
}

function* writeOnce(
  fd: number,
  bytes: Buffer,
  position: number,
  step: 'write' | 'chunk',
): IoSteps<number> {
  if (fd === 1 || fd === 2) {
    getOutput().write(fd, bytes.toString())
    return bytes.length
  }
  yield step
  const change = step === 'chunk' ? 'write chunk' : 'write'
  const { count, needsSync } = getOpenFiles().write(fd, bytes, position, change)
  if (needsSync) yield* fsync(fd)
  return count
}

/** Writes again after a short write. */
export function* writeAll(
  fd: number,
  bytes: Buffer,
  step: 'write' | 'chunk' = 'write',
): IoSteps<void> {
  let rest = bytes
  do rest = rest.subarray(yield* writeOnce(fd, rest, -1, step))
  while (rest.length > 0)
}

function* read(fd: number, view: ArrayBufferView, ...args: unknown[]): IoSteps<number> {
  const [target, position] = parseBufferArgs(view, args)
  yield 'read'
  return getOpenFiles().read(fd, target.length, position).copy(target)
}

/** Returns `undefined` for a path. */
export function findDescriptor(file: File): number | undefined {
  const fdOrPath: unknown = Object(file).fd ?? file
  return typeof fdOrPath === 'number' ? fdOrPath : undefined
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
  const givenFd = findDescriptor(file)
  if (givenFd !== undefined) return yield* use(givenFd)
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
    noteFileRead(getOpenFiles().findPath(fd) ?? '', bytes)
    return options.encoding ? bytes.toString(options.encoding) : Buffer.from(bytes)
  })
}

export function checkData(data: unknown): asserts data is Data {
  if (typeof data !== 'string' && !ArrayBuffer.isView(data))
    throw createInvalidArgTypeError('data', 'string', data)
}

/**
 * Like `withOpenFile`, and follows the option `flush`.
 * @param ignoresFlush if Node ignores that option in this call, a phrase for reports that says when
 */
export function writeToFile(
  file: File,
  defaultFlag: string,
  options: FileOptions,
  ignoresFlush: string | false,
  writeData: (fd: number) => IoSteps<void>,
): IoSteps<void> {
  return withOpenFile(file, defaultFlag, options, function* (fd) {
    yield* writeData(fd)
    if (!options.flush) return
    if (!ignoresFlush) yield* fsync(fd)
    else if (!getOpenFiles().syncsEachWrite(fd))
      currentProcess().describer?.files.noteIgnoredFlush(ignoresFlush)
  })
}

function createFileWriter(flag: string, form: 'callback' | 'sync') {
  return (file: File, data: Data, rawOptions?: FileOptions): IoSteps<void> => {
    checkData(data)
    const options = normalizeOptions(rawOptions)
    const { encoding } = options
    // Node's `writeFileSync` has a fast path for such data, which does not sync (lib/fs.js).
    const isUtf8 = typeof data === 'string' && (encoding === 'utf8' || encoding === 'utf-8')
    const ignoresFlush = form === 'sync' && isUtf8 && `with encoding: '${encoding}'`
    return writeToFile(file, flag, options, ignoresFlush, (fd) =>
      writeAll(fd, toBuffer(data, encoding)),
    )
  }
}

/** `writeFileSync` and `appendFileSync`. */
export const blockingWrites = {
  writeFile: createFileWriter('w', 'sync'),
  appendFile: createFileWriter('a', 'sync'),
}

/** Follows `uv__fs_copyfile` of libuv, which removes the target after any error once it is open. */
function* copyFile(from: Path, to: Path, mode = 0): IoSteps<void> {
  const { source, bytes } = yield* withOpenFile(from, 'r', {}, function* (fd) {
    yield 'read'
    const source = getOpenFiles().getOpenFile(fd, 'read').inode
    const isFile = source.kind !== 'directory'
    return { source, bytes: isFile ? Buffer.from(getOpenFiles().read(fd, Infinity, -1)) : null }
  })
  const isExclusive = (mode & constants.COPYFILE_EXCL) !== 0
  if (!isExclusive && bytes !== null && getOpenFiles().peek(to) === source) return
  yield* withOpenFile(to, isExclusive ? 'wx' : 'w', {}, function* (fd) {
    try {
      getOpenFiles().getOpenFile(fd, 'write').inode.mode = source.mode
      if (bytes === null) throw createFileError('EISDIR', 'copyfile', pathToString(from))
      yield* writeAll(fd, bytes)
    } catch (error) {
      const files = getOpenFiles()
      if (files.peek(to, false)) files.volume.remove(files.resolveEntry(to, 'unlink'))
      throw createFileError(Object(error).code, 'copyfile', pathToString(from))
    }
  })
}

/** The `fs` operations that read and write file contents. */
export const contentOperations = {
  read,
  write,
  fsync,
  fdatasync: fsync,
  readFile,
  writeFile: createFileWriter('w', 'callback'),
  appendFile: createFileWriter('a', 'callback'),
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
  copyFile,
}
