// The real file on which SQLite works, in place of a file of the simulated disk. After a statement,
// this module finds the pages that it committed. In WAL mode they are the log's new frames. In the
// default mode the rollback journal names them; a second hard link preserves it when SQLite deletes
// it. The other modes leave no such record, so the whole file is compared. The offsets are those of
// the format comments in SQLite's `btreeInt.h`, `pager.c` and `wal.c`.

import {
  closeSync,
  existsSync,
  fstatSync,
  linkSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import type { FileWrite } from '../../../simulator/storage/page-write-back.ts'
import { createScratchFolder, removeScratchFolder } from './scratch-folder.ts'

const HEADER = { length: 100, pageSize: 16, writeVersion: 18, changeCounter: 24, freelist: 32 }
const TRUNK = { next: 0, leafCount: 4, leaves: 8 }
const JOURNAL = { length: 28, recordCount: 8, sectorSize: 20, recordOverhead: 8 }
const LOG = { length: 32, salt: 16 }
const FRAME = { length: 24, page: 0, pageCountAfterCommit: 4, salt: 8 }
const JOURNAL_MAGIC = Buffer.from('d9d505f920a163d7', 'hex')
const WAL_VERSION = 2
/** The record count of a journal that has a single header, because it is never synced. */
const ALL_RECORDS = 0xffff_ffff

/** The changed pages of a database, and its new size in bytes. */
export interface Commit {
  readonly writes: readonly FileWrite[]
  readonly size: number
}

export function isWalImage(image: Buffer): boolean {
  return image[HEADER.writeVersion] === WAL_VERSION
}

/** Such a journal ends with a real path, which recovery would open and may delete. */
export function namesSuperJournal(journal: Buffer): boolean {
  return journal.subarray(-JOURNAL_MAGIC.length).equals(JOURNAL_MAGIC)
}

function readPageSize(header: Buffer): number {
  const size = header.readUInt16BE(HEADER.pageSize)
  return size <= 1 ? 65_536 : size
}

function readAt(fd: number, offset: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length)
  return bytes.subarray(0, readSync(fd, bytes, 0, length, offset))
}

/** Tolerates a corrupt list. Pages count from 1. */
function listFreeLeaves(readPage: (page: number) => Buffer): Set<number> {
  const leaves = new Set<number>()
  const trunks = new Set([readPage(1).readUInt32BE(HEADER.freelist)])
  for (const page of trunks) {
    if (page === 0) break
    const trunk = readPage(page)
    if (trunk.length < TRUNK.leaves) break
    const end = Math.min(trunk.length, TRUNK.leaves + 4 * trunk.readUInt32BE(TRUNK.leafCount))
    for (let at = TRUNK.leaves; at + 4 <= end; at += 4) leaves.add(trunk.readUInt32BE(at))
    trunks.add(trunk.readUInt32BE(TRUNK.next))
  }
  return leaves
}

export class ScratchDatabase {
  private readonly folder = createScratchFolder()
  readonly path = join(this.folder, 'main')
  /** The number of committed frames in the write-ahead log. */
  frameCount = 0
  private logSalt = 0n
  private readonly journalLink = join(this.folder, 'last-journal')
  private readonly fd: number

  /** @param files the database and its journals, by the suffix of their names */
  constructor(files: ReadonlyMap<string, Buffer>) {
    for (const [suffix, bytes] of files) writeFileSync(this.path + suffix, bytes)
    this.fd = openSync(this.path, 'r')
    this.takeJournal()
  }

  /**
   * Returns what has been committed since the last call; `null` if nothing.
   * @param image the database as of the last call
   * @param isExclusive whether the connection keeps its lock, and so does not count its commits
   */
  takeCommit(image: Buffer, isExclusive: boolean): Commit | null {
    const header = readAt(this.fd, 0, HEADER.length)
    if (isWalImage(image) && isWalImage(header)) return this.readLog(readPageSize(header))
    const journal = this.takeJournal()
    if (isExclusive) return this.compare(image)
    // A large first transaction spills pages before it writes the header.
    if (!header[0] || header.equals(image.subarray(0, HEADER.length))) return null
    return this.compare(image, journal && this.listOverwrittenPages(journal, image, header))
  }

  /** @param candidates the only pages of `image` that may have changed; all by default */
  compare(image: Buffer, candidates?: ReadonlySet<number>): Commit | null {
    const { size } = fstatSync(this.fd)
    if (size < HEADER.length) return null
    const pageSize = readPageSize(readAt(this.fd, 0, HEADER.length))
    const offsets = new Set([...(candidates ?? [])].map((page) => (page - 1) * pageSize))
    for (let at = candidates ? image.length : 0; at < size; at += pageSize) offsets.add(at)
    const whole = candidates ? null : readAt(this.fd, 0, size)
    const writes: FileWrite[] = []
    for (const offset of [...offsets].sort((a, b) => a - b)) {
      if (offset < 0 || offset >= size) continue
      const end = offset + pageSize
      const bytes = whole?.subarray(offset, end) ?? readAt(this.fd, offset, pageSize)
      // A view would keep the whole file in memory until the write is durable.
      if (!bytes.equals(image.subarray(offset, end)))
        writes.push({ offset, bytes: Buffer.from(bytes) })
    }
    return writes.length === 0 ? null : { writes, size }
  }

  /** Takes the file's name away, until `unhide`. */
  hide(): void {
    renameSync(this.path, `${this.path}-hidden`)
  }

  unhide(): void {
    renameSync(`${this.path}-hidden`, this.path)
  }

  remove(): void {
    closeSync(this.fd)
    removeScratchFolder(this.folder)
  }

  /** Returns the journal that SQLite has deleted, and puts an empty one in its place. */
  takeJournal(): Buffer | undefined {
    const { journalLink } = this
    const journalPath = `${this.path}-journal`
    if (existsSync(journalPath)) return undefined
    const journal = existsSync(journalLink) ? readFileSync(journalLink) : undefined
    // Truncating it instead would make ext4 flush the next journal to the real disk.
    rmSync(journalLink, { force: true })
    writeFileSync(journalLink, '', { flag: 'wx' })
    try {
      linkSync(journalLink, journalPath)
    } catch {
      // Without hard links the journal reads as empty, and the whole file is compared.
    }
    return journal
  }

  /** Returns `undefined` unless the journal covers the one commit from `image` to `header`. */
  private listOverwrittenPages(journal: Buffer, image: Buffer, header: Buffer) {
    if (journal.length < JOURNAL.length || image.length < HEADER.length) return undefined
    const pageSize = readPageSize(header)
    const isComplete =
      journal.readUInt32BE(JOURNAL.recordCount) === ALL_RECORDS &&
      header.readUInt32BE(HEADER.changeCounter) === image.readUInt32BE(HEADER.changeCounter) + 1 &&
      pageSize === readPageSize(image)
    if (!isComplete) return undefined
    // SQLite reuses a free leaf without journalling it.
    const pages = listFreeLeaves((page) => image.subarray((page - 1) * pageSize, page * pageSize))
    for (const leaf of listFreeLeaves((page) => readAt(this.fd, (page - 1) * pageSize, pageSize)))
      pages.delete(leaf)
    const recordLength = pageSize + JOURNAL.recordOverhead
    for (let at = journal.readUInt32BE(JOURNAL.sectorSize); at < journal.length; at += recordLength)
      pages.add(journal.readUInt32BE(at))
    return pages
  }

  private readLog(pageSize: number): Commit | null {
    const logPath = `${this.path}-wal`
    if (!existsSync(logPath)) return null
    const fd = openSync(logPath, 'r')
    try {
      const header = readAt(fd, 0, LOG.length)
      if (header.length < LOG.length) return null
      // After a checkpoint, SQLite overwrites the log from its start, with a new salt.
      const salt = header.readBigUInt64BE(LOG.salt)
      if (salt !== this.logSalt) this.frameCount = 0
      this.logSalt = salt
      return this.readNewFrames(fd, pageSize)
    } finally {
      closeSync(fd)
    }
  }

  private readNewFrames(fd: number, pageSize: number): Commit | null {
    const length = FRAME.length + pageSize
    const writes: FileWrite[] = []
    let commit: Commit | null = null
    for (let index = this.frameCount; ; index++) {
      const frame = readAt(fd, LOG.length + index * length, length)
      if (frame.length < length || frame.readBigUInt64BE(FRAME.salt) !== this.logSalt) return commit
      const offset = (frame.readUInt32BE(FRAME.page) - 1) * pageSize
      writes.push({ offset, bytes: frame.subarray(FRAME.length) })
      const size = frame.readUInt32BE(FRAME.pageCountAfterCommit) * pageSize
      if (size === 0) continue
      commit = { writes: [...writes], size }
      this.frameCount = index + 1
    }
  }
}
