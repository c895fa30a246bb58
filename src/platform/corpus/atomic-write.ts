// Writes the files that users see, so that a failed write leaves each as it was.

import { randomUUID } from 'node:crypto'
import * as fs from 'node:fs'
import { dirname, resolve } from 'node:path'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { isFile } from './project.ts'

const MAX_WRITE_BYTES = 1 << 28

/** Such a path may lead to a file, but a process that has it open would not see a new one. */
const descriptorPath = /^\/(?:dev\/(?:std(?:out|err)$|fd\/)|proc\/)/

/**
 * Writes to a temporary file next to `path`, fsyncs it and renames it into place. The previous file
 * survives a crash or a full disk, so there must be room for both. A temporary file left by a
 * killed process is overwritten by the next write. A symbolic link and the file's permissions stay.
 * A device, a pipe or a descriptor such as `/dev/stdout` is written directly.
 * @param description names the content in error messages, such as 'the search'
 * @param isShared whether several processes may write the file at once
 * @throws UsageError with the cause and the state of `path`.
 */
export function writeFileAtomically(
  path: string,
  content: string | Iterable<Uint8Array>,
  description: string,
  { isShared = false } = {},
): void {
  const chunks = typeof content === 'string' ? [Buffer.from(content)] : content
  let written = 0
  let tempPath: string | undefined
  let isDirect = false
  try {
    const target = findReplacedFile(path)
    isDirect = target === null
    const previous = isFile(path) ? fs.statSync(path) : null
    if (previous !== null) fs.accessSync(path, fs.constants.W_OK)
    // Threads share a process ID, and so can containers on one volume.
    if (target !== null) tempPath = getTempPath(isShared ? `${target}.${randomUUID()}` : target)
    const file = fs.openSync(tempPath ?? path, 'w', previous?.mode)
    try {
      for (const bytes of chunks)
        for (let offset = 0; offset < bytes.length;) {
          const lengthMax = Math.min(MAX_WRITE_BYTES, bytes.length - offset)
          const length = fs.writeSync(file, bytes, offset, lengthMax)
          offset += length
          written += length
        }
      if (target === null) return
      fs.fsyncSync(file)
      // The umask may have removed some permissions.
      if (previous !== null && fs.fstatSync(file).mode !== previous.mode)
        fs.fchmodSync(file, previous.mode)
    } finally {
      fs.closeSync(file)
    }
    fs.renameSync(tempPath!, target)
  } catch (error) {
    if (tempPath !== undefined) tryRemove(tempPath)
    if (!isSystemError(error)) throw error
    const cause = `${ERROR_DESCRIPTIONS[error.code] ?? 'the write failed'} after ${written} bytes (${error.message})`
    const fileState = isFile(path) ? 'the previous file is unchanged' : 'no file was written'
    const advice = ['ENOSPC', 'EDQUOT', 'EFBIG'].includes(error.code)
      ? 'Free enough space for two copies of the file, or choose'
      : 'Choose'
    throw new UsageError(
      `Expected to save ${description} in '${path}', but ${cause}${isDirect ? '' : `; ${fileState}`}. ${advice} another path.`,
    )
  }
}

/**
 * Replaces a folder by a new one, once `fill` has written all of that.
 * @throws UsageError if a write fails.
 */
export function writeFolderAtomically(
  path: string,
  description: string,
  fill: (folder: string) => void,
): void {
  const tempPath = getTempPath(path)
  const remove = (folder: string) => fs.rmSync(folder, { recursive: true, force: true })
  try {
    remove(tempPath)
    fs.mkdirSync(tempPath, { recursive: true })
    fill(tempPath)
    remove(path)
    fs.renameSync(tempPath, path)
  } catch (error) {
    tryRemove(tempPath, { recursive: true })
    if (!isSystemError(error)) throw error
    throw new UsageError(`Expected to save ${description} in '${path}', but ${error.message}.`)
  }
}

/** Removes the file that a write would replace, and so neither a symbolic link nor a device. */
export function removeReplacedFile(path: string): void {
  const target = findReplacedFile(path)
  if (target !== null) fs.rmSync(target, { force: true })
}

/** Follows symbolic links, also to a file that does not exist yet; `null` for a direct write. */
function findReplacedFile(path: string): string | null {
  const stats = fs.statSync(path, { throwIfNoEntry: false })
  if (descriptorPath.test(resolve(path)) || (stats && !stats.isFile() && !stats.isDirectory()))
    return null
  if (!fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return path
  return findReplacedFile(resolve(fs.realpathSync(dirname(path)), fs.readlinkSync(path)))
}

/**
 * Checks that a file can be created at `path`.
 * @param option the flag to name in error messages, such as '--checkpoint'
 * @throws UsageError if it cannot.
 */
export function requireWritable(path: string, option: string): void {
  const folder = dirname(path)
  if (!fs.existsSync(folder))
    throw new UsageError(
      `Expected ${option} to name a file in a folder that exists, got '${path}'; make the folder '${folder}', or name another.`,
    )
  if (fs.existsSync(path) && !isFile(path))
    throw new UsageError(
      `Expected ${option} to name a file, got '${path}', which is a folder or a device; name a file in it.`,
    )
  try {
    const target = findReplacedFile(path)
    if (target === null) return
    fs.closeSync(fs.openSync(getTempPath(target), 'w'))
    tryRemove(getTempPath(target))
  } catch (error) {
    if (!isSystemError(error)) throw error
    throw new UsageError(
      `Expected ${option} to name a file in a folder that can be written to, got '${path}': ${error.message}; name one elsewhere.`,
    )
  }
}

const ERROR_DESCRIPTIONS: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is exceeded',
  EFBIG: 'the file size limit was reached',
  EIO: 'an I/O error occurred',
  EROFS: 'the file system is read-only',
  EACCES: 'permission was denied',
  EPERM: 'permission was denied',
  ENOENT: 'its folder does not exist',
  EISDIR: 'the path is a folder',
}

function getTempPath(path: string): string {
  return `${path}.unfinished`
}

/**
 * Ignores system errors: the cause of a failed write may also block the cleanup, and is reported by
 * the caller.
 */
function tryRemove(path: string, { recursive = false } = {}): void {
  try {
    fs.rmSync(path, { force: true, recursive })
  } catch (error) {
    if (!isSystemError(error)) throw error
  }
}

function isSystemError(error: unknown): error is Error & { readonly code: string } {
  return (
    error instanceof Error &&
    'syscall' in error &&
    'code' in error &&
    typeof error.code === 'string'
  )
}
