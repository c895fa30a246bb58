import { readdirSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import { groupBy } from '../../../simulator/data/collections.ts'
import type { CallFault } from '../../../simulator/faults/fault.ts'
import { epoch } from '../../../simulator/kernel/epoch.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { LocalTransfer } from '../../../simulator/simulation/calls/local-calls.ts'
import type { SimulatedEnvironment } from '../../../simulator/simulation/loop/simulated-environment.ts'
import type { DiskError, DiskFaultKind } from '../../../simulator/storage/disk.ts'
import { countTornBytes, type WriteExtent } from '../../../simulator/storage/torn-write.ts'
import type { DiskChange } from '../../../simulator/trace/calls/names.ts'
import { home } from '../../shared/machine.ts'
import { toBuffer } from '../../shared/sockets/packets.ts'
import { createFileError, type ErrorCode } from '../../shared/system-error.ts'
import { now } from '../builtins/clocks.ts'
import type { InterruptedWrite } from '../describe/file-activity.ts'
import { findDescriber } from '../describe/program-describer.ts'
import { currentProcess } from '../emulated-process.ts'
import type { LaunchConfig } from '../launch.ts'
import { type ExternalPackage, imageFolder } from '../loader/project-image.ts'
import { watchFile } from '../loader/watch-mode.ts'
import { readRealFile } from '../real-files.ts'
import {
  drawSurvivingContents,
  drawSurvivingNames,
  selectNames,
  trackRequiredChanges,
} from './crash-outcome.ts'
import {
  type ContentChange,
  type Entry,
  Inode,
  makeNamesDurable,
  type NameChange,
  putEntry,
} from './inode.ts'
import { UnsyncedChanges } from './unsynced-changes.ts'

/** Is notified of each change that the node's current process makes. */
export interface VolumeWatcher {
  onContentChange(inode: Inode): void
  /** @param previous the inode that had the name before */
  onEntryChange(entry: Entry, previous: Inode | undefined): void
}

export interface NamedFile {
  readonly inode: Inode
  /** Absent for a device. */
  readonly path?: string | undefined
}

const MAX_SYMLINK_DEPTH = 40

/**
 * A node's file system, which outlives its processes. Directory changes are journalled: they become
 * durable in order, and any fsync commits them all, unless the disk fault `lost-names` is active. A
 * file's contents become durable through an fsync of that file.
 */
export class Volume {
  readonly watchers = new Set<VolumeWatcher>()
  /** The call that is executing a step, if the run lists or injects disk errors. */
  private currentCall: LocalTransfer | undefined
  /** The calls, and on a full disk the files, that have had a short write and get no more space. */
  private readonly outOfSpace = new Set<LocalTransfer | Inode>()
  private readonly host: NodeInstance
  private readonly launch: LaunchConfig
  private readonly journal = new UnsyncedChanges<NameChange>(makeNamesDurable)
  /** In a process that uses fakes, the files changed or synced since `finishBlockingCalls`. */
  private readonly recentFiles = new Set<Inode>()
  private rootInode: Inode | null = null
  private hasWrites = false
  /** Whether a fault has ended the process between two changes, and is about to stop the node. */
  private isInterrupted = false
  private inodeCount = 0
  /** The real folders of loaded packages outside the project, by path; `null` once mounted. */
  private readonly packageFolders = new Map<string, string | null>()

  constructor(host: NodeInstance, launch: LaunchConfig) {
    this.host = host
    this.launch = launch
  }

  /** @param followsLink whether to follow a symbolic link in the last path component */
  locate(path: string, followsLink: boolean, symlinkDepth = 0): Entry | ErrorCode {
    if (symlinkDepth > MAX_SYMLINK_DEPTH) return 'ELOOP'
    const root = this.rootInode ?? this.createRoot()
    if (this.packageFolders.size > 0) this.mountPackagesAt(root, path)
    const names = path.split('/').filter((name) => name !== '')
    let entry: Entry = { directory: root, name: '', inode: root, path }
    for (const [index, name] of names.entries()) {
      const directory = entry.inode
      if (directory === undefined) return 'ENOENT'
      if (directory.kind !== 'directory') return 'ENOTDIR'
      const inode = directory.entries.get(name)
      if (inode?.sourcePath) this.loadFromProject(inode, inode.sourcePath)
      if (inode?.kind === 'link' && (followsLink || index < names.length - 1))
        return this.locate(
          posix.resolve('/', ...names.with(index, inode.target)),
          followsLink,
          symlinkDepth + 1,
        )
      entry = { directory, name, inode, path }
    }
    return entry
  }

  /** Returns the text of a file, unless it is missing or the same as the project's real one. */
  readWrittenFile(path: string): string | undefined {
    if (!this.hasWrites && this.launch.files === undefined) return undefined
    let inode: Inode | undefined = this.rootInode ?? this.createRoot()
    for (const name of path.slice(1).split('/')) inode = inode?.entries.get(name)
    if (inode?.kind !== 'file' || inode.sourcePath !== null || inode.isProjectCopy) return undefined
    return inode.contents.bytes.toString()
  }

  /** Makes the files of a package outside the project readable, such as a workspace's. */
  addPackage({ virtualFolder, realFolder }: ExternalPackage): void {
    if (!this.packageFolders.has(virtualFolder)) this.packageFolders.set(virtualFolder, realFolder)
  }

  create(entry: Entry, kind: Inode['kind'], syscall: string): Inode {
    // An empty file needs no data block.
    const needsSpace = kind !== 'file' || !currentProcess().hasFault('short-writes')
    if (this.meetsError('ENOSPC') || (needsSpace && this.recordFaultIfActive('full')))
      throw createFileError('ENOSPC', syscall, entry.path)
    this.beginChange('create', entry.path)
    const inode = new Inode(kind, ++this.inodeCount, now())
    this.updateEntries({ ...entry, inode })
    return inode
  }

  remove(entry: Entry): void {
    this.beginChange('remove', entry.path)
    this.updateEntries({ ...entry, inode: undefined })
  }

  /** Adds or removes directory entries. The update is atomic with respect to crashes. */
  updateEntries(...entries: Entry[]): void {
    const change = { entries }
    // The describer collects I/O for failure reports, and is `null` in an ordinary run.
    currentProcess().describer?.files.noteNameChange(change, this.time)
    for (const entry of entries) {
      const { directory, name, inode } = entry
      const previous = directory.entries.get(name)
      if (previous) previous.links--
      if (inode) inode.links++
      directory.modifiedAt = now()
      putEntry(directory.entries, entry)
      for (const watcher of this.watchers) watcher.onEntryChange(entry, previous)
    }
    this.journal.add(this.host.environment.now, this.time, change)
  }

  /** Returns a view of part of a file. */
  read({ contents, durableContents }: Inode, offset: number, length: number): Buffer {
    const bytes = contents.bytes.subarray(offset, offset + length)
    if (bytes.length > 0 && this.recordFaultIfActive('bit-rot')) {
      const bit = this.host.disk.random.int(0, bytes.length * 8 - 1)
      for (const copy of [contents, durableContents])
        copy.bytes[offset + (bit >> 3)]! ^= 1 << (bit & 7)
    }
    return bytes
  }

  /** Stores the bytes that fit and returns their count. It fails only if none do. */
  write({ inode, path }: NamedFile, offset: number, data: Uint8Array, change: DiskChange): number {
    if (data.length === 0) return 0
    const count = this.allocate(inode, data.length)
    if (count === 0) throw createFileError('ENOSPC', 'write')
    const extent = { offset, length: count, fileSize: inode.contents.size }
    const stop = this.findStop(change, path, extent)
    const stored = stop === null ? count : countBytesBeforeStop(stop, extent)
    if (stored > 0)
      this.changeContents(inode, { offset, bytes: Buffer.from(data.subarray(0, stored)) })
    if (stop !== null) this.interrupt(change, { ...extent, stored })
    if (count < data.length) currentProcess().describer?.files.noteShortWrite(count, data.length)
    return count
  }

  /** Returns how many bytes of a write fit on the disk. */
  private allocate(inode: Inode, length: number): number {
    if (this.recordFaultIfActive('full'))
      return currentProcess().hasFault('short-writes') ? this.allocateLastBytes(inode, length) : 0
    this.outOfSpace.delete(inode)
    if (this.meetsError('ENOSPC') || this.outOfSpace.has(this.currentCall!)) return 0
    const isShort = length > 1 && this.meetsError('short-write')
    return isShort ? this.allocateLastBytes(this.currentCall!, length) : length
  }

  private allocateLastBytes(recipient: LocalTransfer | Inode, length: number): number {
    if (this.outOfSpace.has(recipient)) return 0
    this.outOfSpace.add(recipient)
    return Math.floor(length / 2)
  }

  /** Runs a step of a call, which meets the disk error that a fault may have given it. */
  runCall<Result>(call: LocalTransfer | undefined, step: () => Result): Result {
    const outerCall = this.currentCall
    this.currentCall = call
    try {
      return step()
    } finally {
      this.currentCall = outerCall
    }
  }

  /** Notes that the current call can have this error here, and returns whether it does. */
  meetsError(error: DiskError): boolean {
    this.currentCall?.addPossibleError(error)
    return this.currentCall?.diskError === error
  }

  truncate({ inode, path }: NamedFile, size: number): void {
    this.beginChange('truncate', path)
    this.changeContents(inode, { size })
  }

  /** Lets a fault end the process right before a change, in which case this does not return. */
  beginChange(change: DiskChange, path?: string): void {
    if (this.findStop(change, path) !== null) this.interrupt(change)
  }

  /** Reports a change, and returns the fault that ends the process there, if any. */
  private findStop(change: DiskChange, path = '', extent?: WriteExtent): CallFault | null {
    const { diskChanges } = this.host.environment as SimulatedEnvironment
    // A fake would go on with its method, as if the callback had finished or failed.
    if (!diskChanges || currentProcess().boundary?.isInCallback) return null
    return diskChanges.onDiskChange(this.host, change, path, extent)
  }

  private interrupt(change: DiskChange, write?: InterruptedWrite): never {
    const owner = currentProcess()
    this.isInterrupted = true
    owner.describer?.files.noteInterruption(change, write)
    return owner.interrupt()
  }

  /** Completes an fsync. It does not cover data written after `startedAt`. */
  sync(inode: Inode, startedAt: Micros): void {
    const { unsynced } = inode
    if (this.meetsError('EIO') || this.recordFaultIfActive('fsync-fails')) {
      unsynced.drop(this.time)
      throw createFileError('EIO', 'fsync')
    }
    // 'fsync-lies': the fsync reports success without making anything durable.
    const isIgnored = this.recordFaultIfActive('fsync-lies')
    currentProcess().describer?.files.noteSync(inode, isIgnored)
    if (isIgnored) return
    this.noteRecent(inode)
    unsynced.sync(startedAt, this.time)
    if (!this.recordFaultIfActive('lost-names')) this.journal.sync(startedAt, this.time)
    else if (inode.kind === 'directory')
      this.journal.sync(startedAt, this.time, trackRequiredChanges([inode]))
  }

  /**
   * Makes a file's unsynced changes durable, as the operating system's write-back does. Returns
   * false if it had none.
   */
  writeBack(file: string): boolean {
    const entry = this.locate(posix.resolve(this.launch.workingDirectory, file), true)
    if (typeof entry === 'string' || entry.inode === undefined) return false
    const { unsynced } = entry.inode
    const time = this.host.environment.now
    unsynced.applyDurable(time)
    if (unsynced.isEmpty) return false
    unsynced.sync(time, time)
    if (!this.host.disk.faults.has('lost-names')) this.journal.sync(time, time)
    return true
  }

  crash(losesUnsynced: boolean): void {
    const time = this.host.environment.now
    // A crash between two changes tests the files as they are there, and not a random older state.
    const keepsUnsynced = this.isInterrupted && !losesUnsynced
    if (keepsUnsynced) this.journal.sync(time, time)
    this.crashDirectories(losesUnsynced)
    this.rebuild([], (inode, path) => {
      if (keepsUnsynced) inode.unsynced.sync(time, time)
      this.crashFile(inode, path, losesUnsynced)
      return []
    })
  }

  /** Forgets how the previous process ended. */
  boot(): void {
    this.isInterrupted = false
  }

  kill(): void {
    const time = this.host.environment.now
    this.rebuild(this.journal.rewind(time), ({ unsynced }) => unsynced.rewind(time))
  }

  /** Resets what programs see to the durable state, plus some changes that are still unsynced. */
  private rebuild(
    nameChanges: readonly NameChange[],
    settleFile: (inode: Inode, path: string) => readonly ContentChange[],
  ): void {
    if (this.rootInode === null) return
    const entries = groupBy(
      nameChanges.flatMap((change) => change.entries),
      ({ directory }) => directory,
    )
    const reachable = new Map([[this.rootInode, '']])
    for (const [inode, path] of reachable) {
      const changes = settleFile(inode, path)
      inode.contents.resize(0)
      inode.contents.write(0, inode.durableContents.bytes)
      for (const change of changes) inode.contents.apply(change)
      inode.entries = new Map(inode.durableEntries)
      for (const entry of entries.get(inode) ?? []) putEntry(inode.entries, entry)
      for (const [name, child] of inode.entries) {
        child.links = reachable.has(child) ? child.links + 1 : 1
        reachable.set(child, `${path}/${name}`)
      }
    }
  }

  /** The current simulation time including the process's blocking calls, in µs. */
  get time(): Micros {
    return this.host.environment.now + currentProcess().blockedTime
  }

  /** Makes a change even if the disk is full. */
  changeContents(inode: Inode, change: ContentChange): void {
    currentProcess().describer?.files.noteContentChange(inode, change, this.time)
    inode.contents.apply(change)
    inode.isProjectCopy = false
    this.hasWrites = true
    for (const watcher of this.watchers) watcher.onContentChange(inode)
    inode.modifiedAt = now()
    this.noteRecent(inode)
    inode.unsynced.add(this.host.environment.now, this.time, change)
  }

  private noteRecent(inode: Inode): void {
    if (currentProcess().boundary !== null) this.recentFiles.add(inode)
  }

  /** Keeps later faults from taking back the blocking calls so far, although their time is not over. */
  finishBlockingCalls(): void {
    const { busyUntil, environment } = this.host
    this.journal.bringForward(busyUntil, environment.now)
    for (const { unsynced } of this.recentFiles) unsynced.bringForward(busyUntil, environment.now)
    this.recentFiles.clear()
  }

  private crashDirectories(losesUnsynced: boolean): void {
    const { environment, disk } = this.host
    const pending = this.journal.takePending(environment.now)
    if (pending.length === 0) return
    const needsDirectorySync = disk.faults.has('lost-names')
    const survivors = losesUnsynced
      ? selectNames(pending, () => false)
      : drawSurvivingNames(pending, disk.random, needsDirectorySync)
    for (const change of survivors) makeNamesDurable(change)
    const changes = pending.map(({ change }) => change)
    findDescriber(this.host)?.files.noteNamesAfterCrash(changes, survivors, needsDirectorySync)
  }

  private crashFile(inode: Inode, path: string, losesUnsynced: boolean): void {
    const { unsynced, durableContents } = inode
    const { environment, disk } = this.host
    const pending = unsynced.takePending(environment.now).map(({ change }) => change)
    if (pending.length === 0) return
    const survivors = losesUnsynced
      ? []
      : drawSurvivingContents(pending, disk, () => environment.recordDiskFault('torn-write'))
    for (const change of survivors) durableContents.apply(change)
    findDescriber(this.host)?.files.noteContentsAfterCrash({ path, inode }, pending, survivors)
  }

  /** Returns whether a disk fault is active, and if so records that it took effect. */
  private recordFaultIfActive(fault: DiskFaultKind): boolean {
    const { disk, environment } = this.host
    if (disk.faults.has(fault)) environment.recordDiskFault(fault)
    return disk.faults.has(fault)
  }

  /** Creates the root directory and the initial files. */
  private createRoot(): Inode {
    const root = new Inode('directory', ++this.inodeCount, epoch)
    this.rootInode = root
    for (const folder of [home, '/tmp']) this.installPath(root, folder, 'directory')
    // Back the program's folder with the project's files on the real disk (`image`).
    this.installPath(root, imageFolder, 'directory').sourcePath = this.launch.image.root
    for (const [path, data] of Object.entries(this.launch.files ?? {})) {
      const file = this.installPath(root, posix.resolve(this.launch.workingDirectory, path), 'file')
      fill(file, toBuffer(data))
    }
    return root
  }

  private mountPackagesAt(root: Inode, path: string): void {
    for (const [folder, realFolder] of this.packageFolders) {
      if (realFolder === null || !`${path}/`.startsWith(`${folder}/`)) continue
      this.packageFolders.set(folder, null)
      this.installPath(root, folder, 'directory').sourcePath = realFolder
    }
  }

  /** Installs an inode at an absolute path, and the directories above it. */
  private installPath(root: Inode, path: string, kind: Inode['kind']): Inode {
    const names = path.slice(1).split('/')
    return names.reduce(
      (parent, name, index) =>
        this.install(parent, name, index < names.length - 1 ? 'directory' : kind),
      root,
    )
  }

  /** Adds an entry that is durable from the start. */
  private install(directory: Inode, name: string, kind: Inode['kind']): Inode {
    const inode = directory.entries.get(name) ?? new Inode(kind, ++this.inodeCount, epoch)
    inode.links = 1
    directory.entries.set(name, inode)
    directory.durableEntries.set(name, inode)
    return inode
  }

  /** Copies a file or directory listing from the real project. The project is never written to. */
  private loadFromProject(inode: Inode, sourcePath: string): void {
    inode.sourcePath = null
    if (inode.kind === 'file') {
      watchFile(sourcePath)
      fill(inode, readRealFile(sourcePath))
      inode.isProjectCopy = true
      return
    }
    for (const dirent of readdirSync(sourcePath, { withFileTypes: true })) {
      const path = join(sourcePath, dirent.name)
      const real = dirent.isSymbolicLink() ? statSync(path, { throwIfNoEntry: false }) : dirent
      if (real?.isDirectory()) this.install(inode, dirent.name, 'directory').sourcePath = path
      else if (real?.isFile() && !inode.entries.has(dirent.name))
        this.install(inode, dirent.name, 'file').sourcePath = path
    }
  }
}

function countBytesBeforeStop({ tears, action }: CallFault, extent: WriteExtent): number {
  return tears ? countTornBytes(action.type === 'kill' ? 'kill' : 'crash', extent, tears) : 0
}

function fill({ contents, durableContents }: Inode, bytes: Uint8Array): void {
  contents.write(0, bytes)
  durableContents.write(0, bytes)
}
