import { constants } from 'node:fs'
import { posix } from 'node:path'
import { type EmulatedProcess, perProcess } from '../emulated-process.ts'
import { createCodedError, createFileError, createInvalidArgTypeError } from '../system-error.ts'
import { type Entry, Inode } from './inode.ts'
import { home, type Volume } from './volume.ts'

const { O_APPEND, O_CREAT, O_DSYNC, O_EXCL, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = constants

export type Path = string | Buffer | URL

interface OpenFile {
  readonly inode: Inode
  readonly flags: number
  position: number
}

const FLAG_LETTERS: Record<string, number> = {
  r: 0,
  w: O_CREAT | O_TRUNC | O_WRONLY,
  a: O_CREAT | O_APPEND | O_WRONLY,
  x: O_EXCL,
  s: O_SYNC,
  '+': O_RDWR,
}

/** The paths of the standard streams, indexed by file descriptor. */
const devices = ['/dev/stdin', '/dev/stdout', '/dev/stderr']

function parseFlags(flags: string | number): number {
  if (typeof flags === 'number') return flags
  if (!/^(rs?|wx?|a[sx]?)\+?$/.test(flags))
    throw createCodedError(
      'ERR_INVALID_ARG_VALUE',
      `The argument 'flags' is invalid. Received '${flags}'`,
      TypeError,
    )
  const bits = [...flags].reduce((sum, letter) => sum | FLAG_LETTERS[letter]!, 0)
  return bits & O_RDWR ? bits & ~O_WRONLY : bits
}

export function pathToString(path: Path): string {
  if (path instanceof URL) return decodeURIComponent(path.pathname)
  if (typeof path !== 'string' && !Buffer.isBuffer(path))
    throw createInvalidArgTypeError('path', 'string', path)
  return String(path)
}

/** A process's working directory and file descriptor table. `volume` is its node's file system. */
function createOpenFiles({ host, launch }: EmulatedProcess) {
  let cwd = home

  const volume = host.disk.mounted as Volume
  // The watchers of an earlier process ended with it.
  volume.watchers.clear()
  const descriptors: (OpenFile | undefined)[] = [0, O_WRONLY, O_WRONLY].map((flags) => ({
    inode: new Inode('file', 0, 0),
    flags,
    position: 0,
  }))
  descriptors[0]!.inode.contents.write(0, Buffer.from(launch.stdin ?? ''))

  /** Returns the inode at a path, if any. */
  function peek(path: Path, followsLink = true): Inode | undefined {
    return Object(locate(path, followsLink)).inode
  }

  /** Resolves a path whose parent directory must exist. */
  function resolveEntry(path: Path, syscall: string, followsLink = false): Entry {
    const entry = locate(path, followsLink)
    if (typeof entry === 'string') throw createFileError(entry, syscall, pathToString(path))
    return entry
  }

  function resolveExisting(
    path: Path,
    syscall: string,
    followsLink = true,
  ): Entry & { readonly inode: Inode } {
    const entry = resolveEntry(path, syscall, followsLink)
    if (entry.inode === undefined) throw createFileError('ENOENT', syscall, pathToString(path))
    return { ...entry, inode: entry.inode }
  }

  function resolveNew(path: Path, syscall: string): Entry {
    const entry = resolveEntry(path, syscall)
    if (entry.inode !== undefined) throw createFileError('EEXIST', syscall, pathToString(path))
    return entry
  }

  function resolveDirectory(
    path: Path,
    syscall: string,
    followsLink = true,
  ): Entry & { readonly inode: Inode } {
    const entry = resolveExisting(path, syscall, followsLink)
    if (entry.inode.kind !== 'directory')
      throw createFileError('ENOTDIR', syscall, pathToString(path))
    return entry
  }

  function chdir(path: Path): void {
    cwd = resolveDirectory(path, 'chdir').path
  }

  function open(path: Path, rawFlags: string | number, mode: number): number {
    const flags = parseFlags(rawFlags)
    const device = devices.indexOf(pathToString(path))
    if (device >= 0) return device
    const entry = !(flags & O_CREAT)
      ? resolveExisting(path, 'open')
      : flags & O_EXCL
        ? resolveNew(path, 'open')
        : resolveEntry(path, 'open', true)
    const inode =
      entry.inode ?? Object.assign(volume.create(entry, 'file', 'open'), { mode: mode & 0o755 })
    if (inode.kind === 'directory' && flags & (O_WRONLY | O_RDWR))
      throw createFileError('EISDIR', 'open', pathToString(path))
    if (flags & O_TRUNC && entry.inode) volume.truncate(inode, 0)
    const free = descriptors.indexOf(undefined, 3)
    const fd = free < 0 ? descriptors.length : free
    descriptors[fd] = { inode, flags, position: 0 }
    return fd
  }

  function close(fd: number): void {
    getOpenFile(fd, 'close')
    if (fd >= devices.length) descriptors[fd] = undefined
  }

  function getOpenFile(fd: number, syscall: string): OpenFile {
    if (typeof fd !== 'number') throw createInvalidArgTypeError('fd', 'number', fd)
    const file = descriptors[fd]
    if (file === undefined) throw createFileError('EBADF', syscall)
    return file
  }

  /**
   * Returns a view of the bytes at `position`. A negative position reads from, and advances, the
   * file offset.
   */
  function read(fd: number, length: number, position: number): Buffer {
    const file = getOpenFile(fd, 'read')
    if (file.flags & O_WRONLY) throw createFileError('EBADF', 'read')
    if (file.inode.kind === 'directory') throw createFileError('EISDIR', 'read')
    const bytes = volume.read(file.inode, position < 0 ? file.position : position, length)
    if (position < 0) file.position += bytes.length
    return bytes
  }

  /** Returns true if the file was opened with O_SYNC or O_DSYNC, so the caller must fsync. */
  function write(fd: number, bytes: Uint8Array, position: number): boolean {
    const file = getOpenFile(fd, 'write')
    const { inode, flags } = file
    if (!(flags & (O_WRONLY | O_RDWR))) throw createFileError('EBADF', 'write')
    const offset = flags & O_APPEND ? inode.contents.size : position < 0 ? file.position : position
    volume.write(inode, offset, bytes)
    if (position < 0) file.position = offset + bytes.length
    return (flags & (O_SYNC | O_DSYNC)) !== 0
  }

  function locate(path: Path, followsLink: boolean): ReturnType<Volume['locate']> {
    return path === ''
      ? 'ENOENT'
      : volume.locate(posix.resolve(cwd, pathToString(path)), followsLink)
  }

  return {
    get cwd() {
      return cwd
    },
    volume,
    peek,
    resolveEntry,
    resolveExisting,
    resolveNew,
    resolveDirectory,
    chdir,
    open,
    close,
    getOpenFile,
    read,
    write,
  }
}

export const getOpenFiles = perProcess(createOpenFiles)
