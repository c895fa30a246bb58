// A database on the simulated disk. It is copied to a scratch file when a process opens it, and
// each commit is copied back. Journals exist only beside the scratch file. Their effect is
// modelled, after the documentation of `PRAGMA synchronous` and `PRAGMA journal_mode`: a commit
// that a journal protects is one atomic change, and any other is a series of page writes.

import type { Micros } from '../../../simulator/kernel/time.ts'
import type { LocalTransfer } from '../../../simulator/simulation/calls/local-calls.ts'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import type { DiskError } from '../../../simulator/storage/disk.ts'
import type { Engine } from '../../shared/sqlite/engine.ts'
import { currentProcess, perProcess } from '../emulated-process.ts'
import { sampleLatency } from '../files/dispatch.ts'
import type { ContentChange, Entry, Inode } from '../files/inode.ts'
import { getOpenFiles } from '../files/open-files.ts'
import type { VolumeWatcher } from '../files/volume.ts'
import { type Commit, isWalImage, namesSuperJournal, ScratchDatabase } from './scratch-database.ts'
import { syncLevels } from './virtual-pragmas.ts'

/** Writes take time, so that a process can be killed between two commits of one event. */
const DEFAULT_WRITE_LATENCY: Micros = 10

/** The settings of the connection that commits. */
export interface CommitSettings {
  readonly syncLevel: number
  readonly isExclusive: boolean
  readPragma(name: string): unknown
}

const getOpenDatabases = perProcess(() => new Map<Inode, DatabaseFile>())

/** Opens a file for one more connection, which must call `release`. Also resolves the path. */
export function openDatabaseFile(
  engine: Engine,
  path: string,
  mustExist: boolean,
): { file: DatabaseFile; path: string } {
  const entry = findOrCreateFile(path, mustExist)
  if (entry?.inode.kind !== 'file') throw engine.createError('SQLITE_CANTOPEN')
  const file = getOpenDatabases().get(entry.inode) ?? new DatabaseFile(engine, entry)
  if (file.engine !== engine)
    currentProcess().abortUnsupported(
      `two copies of SQLite that open '${path}' at once`,
      "they would ignore each other's locks, so use one",
    )
  file.connectionCount++
  return { file, path: entry.path }
}

function findOrCreateFile(path: string, mustExist: boolean) {
  const files = getOpenFiles()
  try {
    if (!files.exists(path) && !mustExist) files.close(files.open(path, 'a', 0o644))
    return files.resolveExisting(path, 'open')
  } catch {
    // SQLite has one error for all causes.
    return undefined
  }
}

export class DatabaseFile implements VolumeWatcher {
  readonly engine: Engine
  /** The absolute path on the simulated disk. */
  readonly path: string
  readonly scratch: ScratchDatabase
  connectionCount = 0
  private readonly inode: Inode
  private readonly directory: Inode
  private readonly volume = getOpenFiles().volume
  private readonly openDatabases = getOpenDatabases()
  private isStale = false
  /** The search for faults tries only a few calls of each name, so commits must differ in it. */
  private commitName = 'recovery'

  constructor(engine: Engine, { path, inode, directory }: Entry & { readonly inode: Inode }) {
    this.engine = engine
    this.path = path
    this.inode = inode
    this.directory = directory
    const files = new Map([['', this.volume.read(inode, 0, Infinity)]])
    const journals: Entry[] = []
    for (const suffix of ['-wal', '-journal']) {
      const journal = getOpenFiles().resolveEntry(path + suffix, 'open')
      if (!journal.inode?.contents.size) continue
      if (namesSuperJournal(journal.inode.contents.bytes))
        currentProcess().abortUnsupported(
          `'${journal.path}', which belongs to a transaction on attached databases`,
          'open the database once outside the test, so that SQLite recovers it',
        )
      files.set(suffix, journal.inode.contents.bytes)
      journals.push(journal)
    }
    this.scratch = useRealDisk(() => new ScratchDatabase(files))
    if (journals.length > 0) this.recover(journals)
    this.openDatabases.set(inode, this)
    this.volume.watchers.add(this)
  }

  get isWal(): boolean {
    return isWalImage(this.inode.contents.bytes)
  }

  onContentChange(inode: Inode): void {
    this.isStale ||= inode === this.inode
  }

  onEntryChange(): void {}

  /** Ends the run if the program has changed the file behind SQLite's back. */
  refuseIfStale(): void {
    if (this.isStale)
      currentProcess().abortUnsupported(
        `a write with fs to the open database '${this.path}'`,
        'close its connections first',
      )
  }

  /**
   * Runs a statement of a connection that has opened this file at `path`. If the file has since been
   * deleted or renamed, so is the scratch file meanwhile, and SQLite decides whether it can write.
   */
  runAsOpenedAt<Result>(path: string, run: () => Result): Result {
    const entry = this.volume.locate(path, true)
    if (typeof entry !== 'string' && entry.inode === this.inode) return run()
    useRealDisk(() => this.scratch.hide())
    try {
      return run()
    } finally {
      useRealDisk(() => this.scratch.unhide())
    }
  }

  /** Returns the disk fault that a commit would meet: an active one, or that of its call's error. */
  findFault(syncLevel: number, error: DiskError | undefined): 'full' | 'fsync-fails' | null {
    const { faults } = currentProcess().host.disk
    if (faults.has('full') || error === 'ENOSPC') return 'full'
    const failsSync = faults.has('fsync-fails') || error === 'EIO'
    return failsSync && this.syncsEachCommit(syncLevel) ? 'fsync-fails' : null
  }

  /** Writes to the simulated disk what the last statement has committed, if anything. */
  saveCommit(
    name: string,
    { syncLevel, isExclusive, readPragma }: CommitSettings,
    call: LocalTransfer | undefined,
  ): void {
    const commit = useRealDisk(() =>
      this.scratch.takeCommit(this.inode.contents.bytes, isExclusive),
    )
    if (commit === null) return
    call?.addPossibleError('ENOSPC')
    if (this.syncsEachCommit(syncLevel)) call?.addPossibleError('EIO')
    this.commitName = name
    if (!this.isWal) {
      this.saveRollbackCommit(commit, String(readPragma('journal_mode')), syncLevel)
      return
    }
    this.write([commit])
    const frameLimit = Number(readPragma('wal_autocheckpoint'))
    if (this.syncsEachCommit(syncLevel)) this.sync()
    else if (frameLimit > 0 && this.scratch.frameCount >= frameLimit) this.checkpoint(syncLevel)
  }

  checkpoint(syncLevel: number): void {
    if (this.isWal && syncLevel > syncLevels.off && !this.inode.unsynced.isEmpty) this.sync()
  }

  /** Follows a rollback without a statement, whose journal must not pass for the next commit's. */
  discardJournal(): void {
    useRealDisk(() => this.scratch.takeJournal())
  }

  release(): void {
    if (--this.connectionCount > 0) return
    this.openDatabases.delete(this.inode)
    this.volume.watchers.delete(this)
    useRealDisk(() => this.scratch.remove())
  }

  private syncsEachCommit(syncLevel: number): boolean {
    return syncLevel >= (this.isWal ? syncLevels.full : syncLevels.normal)
  }

  private saveRollbackCommit(commit: Commit, journalMode: string, syncLevel: number): void {
    const { writes, size } = commit
    const isSynced = this.syncsEachCommit(syncLevel)
    const canJournalReturn = isJournalRemovalUnsynced(journalMode, syncLevel)
    if (isSynced && canJournalReturn) this.sync()
    if (journalMode === 'memory' || journalMode === 'off') {
      const half = Math.ceil(writes.length / 2)
      this.write(writes.slice(0, half))
      this.write([...writes.slice(half), { size }])
    } else this.write(isSynced ? [commit] : [...writes, { size }])
    if (isSynced && !canJournalReturn) this.sync()
  }

  /** Makes changes at one instant, so that only a power failure can separate them. */
  private write(changes: readonly ContentChange[]): void {
    const owner = currentProcess()
    const { disk, environment } = owner.host
    owner.block(environment.storage.write || DEFAULT_WRITE_LATENCY)
    for (const change of changes) this.volume.changeContents(this.inode, change)
    this.isStale = false
    disk.recordOperation('write', `${this.path}:${this.commitName}`)
    // A fault at this write must precede whatever the program does next.
    owner.block(1)
  }

  private sync(): void {
    const owner = currentProcess()
    // The commits stay in SQLite's log, for the next checkpoint.
    if (owner.host.disk.faults.has('fsync-fails')) return
    const startedAt = this.volume.time
    owner.block(sampleLatency('fsync'))
    for (const inode of [this.inode, this.directory]) this.volume.sync(inode, startedAt)
  }

  /** Applies the journals that came with a database of the project, and removes them. */
  private recover(journals: readonly Entry[]): void {
    const connection = this.engine.open(this.scratch.path)
    try {
      connection.prepare('pragma schema_version')()
    } finally {
      connection.close()
    }
    const commit = useRealDisk(() => this.scratch.compare(this.inode.contents.bytes))
    if (commit !== null) this.write([commit])
    this.sync()
    this.volume.updateEntries(...journals.map((journal) => ({ ...journal, inode: undefined })))
    this.sync()
  }
}

/**
 * The removal of a rollback journal is the commit (`pager_end_transaction`). Only FULL and EXTRA
 * sync its truncation, and only EXTRA syncs the directory after its deletion.
 */
function isJournalRemovalUnsynced(journalMode: string, syncLevel: number): boolean {
  if (journalMode === 'truncate') return syncLevel < syncLevels.full
  return (
    journalMode === 'delete' &&
    syncLevel < syncLevels.extra &&
    currentProcess().host.disk.faults.has('lost-names')
  )
}

/** A failure of the real disk must not look like the program's bug. */
function useRealDisk<Result>(body: () => Result): Result {
  try {
    return withoutDeterminismGuard(body)
  } catch (error) {
    return currentProcess().abortUnsupported(
      `a SQLite database whose scratch file failed (${(error as Error).message})`,
      'set TMPDIR to a writable folder with free space',
    )
  }
}
