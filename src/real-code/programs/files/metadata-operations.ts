// The `fs` operations on directories, links and file attributes.

import { posix } from 'node:path'
import { mapValues } from '../../../simulator/data/collections.ts'
import { gibibyte } from '../../shared/machine.ts'
import { createCodedError, createFileError } from '../../shared/system-error.ts'
import { currentProcess } from '../emulated-process.ts'
import type { Inode } from './inode.ts'
import { getOpenFiles, isWritable, type Path, pathToString } from './open-files.ts'
import { Dirent, Stats } from './stats.ts'
import type { NamedFile } from './volume.ts'

type Options =
  | Partial<Record<'recursive' | 'force' | 'withFileTypes' | 'bigint' | 'throwIfNoEntry', boolean>>
  | undefined
type Mode = number | string
type Time = number | Date

const parseMode = (mode: Mode): number =>
  (typeof mode === 'string' ? Number.parseInt(mode, 8) : mode) & 0o7777

function createStat(syscall: 'stat' | 'lstat') {
  return (path: Path, options: Options) =>
    options?.throwIfNoEntry === false && !getOpenFiles().peek(path, syscall === 'stat')
      ? undefined
      : new Stats(
          getOpenFiles().resolveExisting(path, syscall, syscall === 'stat').inode,
          options?.bigint,
        )
}

/** An ext4 file system of 64 GiB that is half empty, unless the disk fault `full` is active. */
function statfs(path: Path, options: Options): object {
  getOpenFiles().resolveExisting(path, 'statfs')
  const bsize = 4_096
  const blocks = (64 * gibibyte) / bsize
  const free = currentProcess().host.disk.faults.has('full') ? 0 : blocks / 2
  const figures = {
    type: 0xef53,
    bsize,
    blocks,
    bfree: free,
    bavail: free,
    files: blocks,
    ffree: free,
  }
  return options?.bigint ? mapValues(figures, (figure) => BigInt(figure)) : figures
}

function readdir(path: Path, options?: Options): (string | Dirent)[] {
  const { entries } = getOpenFiles().resolveDirectory(path, 'scandir').inode
  return [...entries.keys()].sort().flatMap((name) => {
    const inode = entries.get(name)!
    const descendants =
      options?.recursive && inode.kind === 'directory'
        ? readdir(posix.join(pathToString(path), name), options)
        : []
    return options?.withFileTypes
      ? [new Dirent(inode, name, pathToString(path)), ...descendants]
      : [name, ...descendants.map((child) => `${name}/${child}`)]
  })
}

function encodeName(name: string | Dirent, options: unknown): unknown {
  const encoding = typeof options === 'string' ? options : Object(options).encoding
  if (!encoding || typeof name !== 'string') return name
  return encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding)
}

/** The `fs` operations that read directories and attributes. */
export const metadataReads = {
  access(path: Path): void {
    getOpenFiles().resolveExisting(path, 'access')
  },
  stat: createStat('stat'),
  statfs,
  lstat: createStat('lstat'),
  fstat: (fd: number, options: Options) =>
    new Stats(getOpenFiles().getOpenFile(fd, 'fstat').inode, options?.bigint),
  readdir: (path: Path, options: Options) =>
    readdir(path, options).map((child) => encodeName(child, options)),
  realpath: (path: Path, options: Options) =>
    encodeName(getOpenFiles().resolveExisting(path, 'realpath').path, options),
  readlink(path: Path): string {
    const { kind, target } = getOpenFiles().resolveExisting(path, 'readlink', false).inode
    if (kind !== 'link') throw createFileError('EINVAL', 'readlink', pathToString(path))
    return target
  },
  close: (fd: number) => getOpenFiles().close(fd),
}

function mkdir(path: Path, options?: Options): string | undefined {
  const files = getOpenFiles()
  if (options?.recursive && files.peek(path)?.kind === 'directory') return undefined
  const parent = posix.dirname(posix.resolve(files.cwd, pathToString(path)))
  const first = options?.recursive && !files.peek(parent) ? mkdir(parent, options) : undefined
  const entry = files.resolveNew(path, 'mkdir')
  const mode = typeof options === 'object' ? Object(options).mode : options
  files.volume.create(entry, 'directory', 'mkdir').mode &= parseMode(mode ?? 0o777)
  return options?.recursive ? (first ?? entry.path) : undefined
}

function throwOnIoError(syscall: string, path?: Path): void {
  if (getOpenFiles().volume.meetsError('EIO'))
    throw createFileError('EIO', syscall, path && pathToString(path))
}

function truncate(file: NamedFile, size: number): void {
  throwOnIoError('ftruncate')
  getOpenFiles().volume.truncate(file, Math.max(0, size))
}

export function requireRmdirOptions(options: unknown): void {
  const { recursive } = Object(options)
  if (recursive === undefined) return
  const message = `The property 'options.recursive' is no longer supported. Received ${recursive}`
  throw createCodedError('ERR_INVALID_ARG_VALUE', message, TypeError)
}

function rm(path: Path, options: Options): void {
  const files = getOpenFiles()
  if (options?.force && !files.peek(path, false)) return
  const entry = files.resolveExisting(path, 'lstat', false)
  if (entry.inode.kind === 'directory' && !options?.recursive)
    throw createCodedError(
      'ERR_FS_EISDIR',
      `Path is a directory: rm returned EISDIR (is a directory) ${path}`,
    )
  for (const name of [...entry.inode.entries.keys()]) rm(`${entry.path}/${name}`, options)
  throwOnIoError(entry.inode.kind === 'directory' ? 'rmdir' : 'unlink', path)
  files.volume.remove(entry)
}

function rename(oldPath: Path, newPath: Path): void {
  const files = getOpenFiles()
  const from = files.resolveExisting(oldPath, 'rename', false)
  const to = files.resolveEntry(newPath, 'rename')
  if (from.inode === to.inode) return
  const isDirectory = from.inode.kind === 'directory'
  if (to.path.startsWith(`${from.path}/`))
    throw createFileError('EINVAL', 'rename', pathToString(oldPath))
  if (to.inode && isDirectory !== (to.inode.kind === 'directory'))
    throw createFileError(isDirectory ? 'ENOTDIR' : 'EISDIR', 'rename', pathToString(oldPath))
  if (to.inode?.entries.size) throw createFileError('ENOTEMPTY', 'rename', pathToString(oldPath))
  throwOnIoError('rename', oldPath)
  files.volume.beginChange('rename', from.path)
  files.volume.updateEntries({ ...from, inode: undefined }, { ...to, inode: from.inode })
}

/** Creates the three variants of an attribute setter, such as `chmod`, `fchmod` and `lchmod`. */
function createAttributeSetters<Args extends unknown[]>(
  name: string,
  change: (inode: Inode, ...args: Args) => void,
) {
  return {
    [name]: (path: Path, ...args: Args) =>
      change(getOpenFiles().resolveExisting(path, name).inode, ...args),
    [`f${name}`]: (fd: number, ...args: Args) =>
      change(getOpenFiles().getOpenFile(fd, `f${name}`).inode, ...args),
    [`l${name}`]: (path: Path, ...args: Args) =>
      change(getOpenFiles().resolveExisting(path, `l${name}`, false).inode, ...args),
  }
}

/** Converts a `Date`, or a Unix time in seconds, to ms. */
const toMillis = (time: Time) => (typeof time === 'object' ? time.getTime() : time * 1_000)

/** The `fs` operations that change directories and attributes. */
export const metadataWrites = {
  ...createAttributeSetters('chown', () => {}),
  ...createAttributeSetters('chmod', (inode, mode: Mode) => {
    inode.mode = parseMode(mode)
  }),
  ...createAttributeSetters('utimes', (inode, accessed: Time, modified: Time) => {
    inode.accessedAt = toMillis(accessed)
    inode.modifiedAt = toMillis(modified)
  }),
  mkdir,
  rm,
  rename,
  open: (path: Path, flags?: string | number, mode?: Mode) =>
    getOpenFiles().open(path, flags ?? 'r', parseMode(mode ?? 0o666)),
  mkdtemp(prefix: Path): string {
    const path =
      pathToString(prefix) +
      currentProcess().host.ctx.random.int(0, 2e9).toString(36).padStart(6, '0')
    mkdir(path)
    return path
  },
  rmdir(path: Path, options: Options): void {
    requireRmdirOptions(options)
    if (getOpenFiles().resolveDirectory(path, 'rmdir', false).inode.entries.size > 0)
      throw createFileError('ENOTEMPTY', 'rmdir', pathToString(path))
    rm(path, { recursive: true })
  },
  unlink(path: Path): void {
    if (getOpenFiles().resolveExisting(path, 'unlink', false).inode.kind === 'directory')
      throw createFileError('EISDIR', 'unlink', pathToString(path))
    rm(path, {})
  },
  link(existing: Path, path: Path): void {
    const { inode } = getOpenFiles().resolveExisting(existing, 'link', false)
    if (inode.kind === 'directory') throw createFileError('EPERM', 'link', pathToString(existing))
    const entry = getOpenFiles().resolveNew(path, 'link')
    throwOnIoError('link', existing)
    getOpenFiles().volume.beginChange('create', entry.path)
    getOpenFiles().volume.updateEntries({ ...entry, inode })
  },
  symlink(target: Path, path: Path): void {
    getOpenFiles().volume.create(
      getOpenFiles().resolveNew(path, 'symlink'),
      'link',
      'symlink',
    ).target = pathToString(target)
  },
  truncate(path: Path, size = 0): void {
    const { inode } = getOpenFiles().resolveExisting(path, 'open')
    if (inode.kind === 'directory') throw createFileError('EISDIR', 'open', pathToString(path))
    truncate({ inode, path: pathToString(path) }, size)
  },
  ftruncate(fd: number, size = 0): void {
    const file = getOpenFiles().getOpenFile(fd, 'ftruncate')
    if (!isWritable(file)) throw createFileError('EINVAL', 'ftruncate')
    truncate(file, size)
  },
}
