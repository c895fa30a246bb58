import { posix } from 'node:path'
import type { DiskChange } from '../../../simulator/trace/calls/names.ts'
import {
  createCodedError,
  createFileError,
  createInvalidArgTypeError,
} from '../../shared/system-error.ts'
import { currentProcess, type EmulatedProcess, perProcess } from '../emulated-process.ts'
import { fileConstants } from './file-constants.ts'
import { type Entry, Inode } from './inode.ts'
import type { Volume } from './volume.ts'
import { suggestWorkingDirectory } from './working-directory-hint.ts'

const { O_APPEND, O_CREAT, O_DSYNC, O_EXCL, O_RDWR, O_SYNC, O_TRUNC, O_WRONLY } = fileConstants

export type Path = string | Buffer | URL

interface OpenFile {
  readonly inode: Inode
  readonly flags: number
  /** As it was opened; absent for a device. */
  readonly path?: string | undefined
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

export function isWritable({ flags }: OpenFile): boolean {
  return (flags & (O_WRONLY | O_RDWR)) !== 0
}

export function pathToString(path: Path): string {
  if (path instanceof URL) return decodeURIComponent(path.pathname)
  if (typeof path !== 'string' && !Buffer.isBuffer(path))
    throw createInvalidArgTypeError('path', 'string', path)
  return String(path)
}

/** A process's working directory and file descriptor table. `volume` is its node's file system. */
class OpenFiles {
  cwd: string
  readonly volume: Volume
  private readonly nullDevice = new Inode('file', 0, 0)
  private readonly descriptors: (OpenFile | undefined)[] = [0, O_WRONLY, O_WRONLY].map((flags) => ({
    inode: new Inode('file', 0, 0),
    flags,
    position: 0,
  }))

  constructor({ host, launch }: EmulatedProcess) {
    this.cwd = launch.workingDirectory
    this.volume = host.disk.mounted as Volume
    // The watchers of an earlier process ended with it.
    this.volume.watchers.clear()
    this.descriptors[0]!.inode.contents.write(0, Buffer.from(launch.stdin ?? ''))
  }

  /** Returns the inode at a path, if any. */
  peek(path: Path, followsLink = true): Inode | undefined {
    const entry = this.locate(path, followsLink)
    return typeof entry === 'string' ? undefined : entry.inode
  }

  /** Resolves a path whose parent directory must exist. */
  resolveEntry(path: Path, syscall: string, followsLink = false): Entry {
    const entry = this.locate(path, followsLink)
    if (typeof entry === 'string') throw createFileError(entry, syscall, pathToString(path))
    return entry
  }

  resolveExisting(
    path: Path,
    syscall: string,
    followsLink = true,
  ): Entry & { readonly inode: Inode } {
    const entry = this.locate(path, followsLink)
    if (typeof entry !== 'string' && entry.inode) return { ...entry, inode: entry.inode }
    this.noteMissing(path)
    throw createFileError(typeof entry === 'string' ? entry : 'ENOENT', syscall, pathToString(path))
  }

  exists(path: Path): boolean {
    if (this.peek(path)) return true
    this.noteMissing(path)
    return false
  }

  resolveNew(path: Path, syscall: string): Entry {
    const entry = this.resolveEntry(path, syscall)
    if (entry.inode !== undefined) throw createFileError('EEXIST', syscall, pathToString(path))
    return entry
  }

  resolveDirectory(
    path: Path,
    syscall: string,
    followsLink = true,
  ): Entry & { readonly inode: Inode } {
    const entry = this.resolveExisting(path, syscall, followsLink)
    if (entry.inode.kind !== 'directory')
      throw createFileError('ENOTDIR', syscall, pathToString(path))
    return entry
  }

  chdir(path: Path): void {
    this.cwd = this.resolveDirectory(path, 'chdir').path
  }

  open(path: Path, rawFlags: string | number, mode: number): number {
    const flags = parseFlags(rawFlags)
    const device = devices.indexOf(pathToString(path))
    if (device >= 0) return device
    if (pathToString(path) === '/dev/null') return this.addDescriptor(this.nullDevice, flags)
    const entry = !(flags & O_CREAT)
      ? this.resolveExisting(path, 'open')
      : flags & O_EXCL
        ? this.resolveNew(path, 'open')
        : this.resolveEntry(path, 'open', true)
    const inode =
      entry.inode ??
      Object.assign(this.volume.create(entry, 'file', 'open'), { mode: mode & 0o755 })
    if (inode.kind === 'directory' && flags & (O_WRONLY | O_RDWR))
      throw createFileError('EISDIR', 'open', pathToString(path))
    if (flags & O_TRUNC && entry.inode) this.volume.truncate({ inode, path: pathToString(path) }, 0)
    return this.addDescriptor(inode, flags, pathToString(path))
  }

  private addDescriptor(inode: Inode, flags: number, path?: string): number {
    const free = this.descriptors.indexOf(undefined, 3)
    const fd = free < 0 ? this.descriptors.length : free
    this.descriptors[fd] = { inode, flags, path, position: 0 }
    return fd
  }

  close(fd: number): void {
    this.getOpenFile(fd, 'close')
    if (fd >= devices.length) this.descriptors[fd] = undefined
  }

  findPath(fd: number): string | undefined {
    return this.descriptors[fd]?.path
  }

  getOpenFile(fd: number, syscall: string): OpenFile {
    if (typeof fd !== 'number') throw createInvalidArgTypeError('fd', 'number', fd)
    const file = this.descriptors[fd]
    if (file === undefined) throw createFileError('EBADF', syscall)
    return file
  }

  /**
   * Returns a view of the bytes at `position`. A negative position reads from, and advances, the
   * file offset.
   */
  read(fd: number, length: number, position: number): Buffer {
    const file = this.getOpenFile(fd, 'read')
    if (file.flags & O_WRONLY) throw createFileError('EBADF', 'read')
    if (file.inode.kind === 'directory') throw createFileError('EISDIR', 'read')
    currentProcess().describer?.files.writes.noteRead(file.inode)
    const bytes = this.volume.read(file.inode, position < 0 ? file.position : position, length)
    if (position < 0) file.position += bytes.length
    return bytes
  }

  /** Returns the count of bytes stored, and whether O_SYNC or O_DSYNC requires an fsync. */
  write(
    fd: number,
    bytes: Uint8Array,
    position: number,
    change: DiskChange,
  ): { count: number; needsSync: boolean } {
    const file = this.getOpenFile(fd, 'write')
    const { inode, flags } = file
    if (!isWritable(file)) throw createFileError('EBADF', 'write')
    if (inode === this.nullDevice) return { count: bytes.length, needsSync: false }
    const offset = flags & O_APPEND ? inode.contents.size : position < 0 ? file.position : position
    const count = this.volume.write(file, offset, bytes, change)
    if (flags & O_APPEND) currentProcess().describer?.files.noteAppend()
    if (position < 0) file.position = offset + count
    return { count, needsSync: this.syncsEachWrite(fd) }
  }

  /** Whether a descriptor is open with O_SYNC or O_DSYNC. */
  syncsEachWrite(fd: number): boolean {
    return ((this.descriptors[fd]?.flags ?? 0) & (O_SYNC | O_DSYNC)) !== 0
  }

  private noteMissing(path: Path): void {
    suggestWorkingDirectory(posix.resolve(this.cwd, pathToString(path)))
  }

  private locate(path: Path, followsLink: boolean): ReturnType<Volume['locate']> {
    return path === ''
      ? 'ENOENT'
      : this.volume.locate(posix.resolve(this.cwd, pathToString(path)), followsLink)
  }
}

export const getOpenFiles = perProcess((owner) => new OpenFiles(owner))
