import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync, writeSync } from 'node:fs'
import { dirname } from 'node:path'
import { UsageError } from '../simulator/kernel/errors.ts'
import { isFile } from './project.ts'

const MAX_WRITE_BYTES = 1 << 28

/**
 * Writes to a temporary file next to `path`, fsyncs it and renames it into place. The previous file
 * survives a crash or a full disk, so there must be room for both. A temporary file left by a
 * killed process is overwritten by the next write.
 * @param description names the content in error messages, such as 'the search'
 * @param tempPath must be unique if several processes may write the same file
 * @throws UsageError with the cause and the state of `path`.
 */
export function writeFileAtomically(
  path: string,
  content: string | Iterable<Uint8Array>,
  description: string,
  tempPath = getTempPath(path),
): void {
  const chunks = typeof content === 'string' ? [Buffer.from(content)] : content
  let written = 0
  try {
    const file = openSync(tempPath, 'w')
    try {
      for (const bytes of chunks)
        for (let offset = 0; offset < bytes.length;) {
          const length = writeSync(
            file,
            bytes,
            offset,
            Math.min(MAX_WRITE_BYTES, bytes.length - offset),
          )
          offset += length
          written += length
        }
      fsyncSync(file)
    } finally {
      closeSync(file)
    }
    renameSync(tempPath, path)
  } catch (error) {
    tryRemove(tempPath)
    if (!isSystemError(error)) throw error
    const cause = `${ERROR_DESCRIPTIONS[error.code] ?? 'the write failed'} after ${written} bytes (${error.message})`
    const fileState = isFile(path) ? 'the previous file is unchanged' : 'no file was written'
    throw new UsageError(
      `Expected to save ${description} in '${path}', but ${cause}; ${fileState}. Free enough space for two copies of the file, or choose another path.`,
    )
  }
}

/**
 * Checks that a file can be created at `path`.
 * @param option the flag to name in error messages, such as '--checkpoint'
 * @throws UsageError if it cannot.
 */
export function requireWritable(path: string, option: string): void {
  const folder = dirname(path)
  if (!existsSync(folder))
    throw new UsageError(
      `Expected ${option} to name a file in a folder that exists, got '${path}'; make the folder '${folder}', or name another.`,
    )
  if (existsSync(path) && !isFile(path))
    throw new UsageError(
      `Expected ${option} to name a file, got '${path}', which is a folder or a device; name a file in it.`,
    )
  const tempPath = getTempPath(path)
  try {
    closeSync(openSync(tempPath, 'w'))
  } catch (error) {
    if (!isSystemError(error)) throw error
    throw new UsageError(
      `Expected ${option} to name a file in a folder that can be written to, got '${path}': ${error.message}; name one elsewhere.`,
    )
  }
  tryRemove(tempPath)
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
function tryRemove(path: string): void {
  try {
    rmSync(path, { force: true })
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
