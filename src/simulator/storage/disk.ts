import { getOrCreate, sumBy } from '../data/collections.ts'
import type { Bytes } from '../kernel/bytes.ts'
import type { Random } from '../kernel/random.ts'
import { drawSurvivingPages, type FileWrite } from './page-write-back.ts'

/** The kinds of disk fault. Several may be active at once. */
export const diskFaultKinds = [
  /** A crash keeps a random prefix of the unsynced writes instead of losing them all. */
  'torn-write',
  /** Reading a file permanently flips one of its bits. */
  'bit-rot',
  /**
   * fsync reports an error, and the data it should have written is dropped (Rebello et al., USENIX
   * ATC 2020).
   */
  'fsync-fails',
  /** fsync reports success and writes nothing. */
  'fsync-lies',
  /** Writes and appends fail. */
  'full',
  /** A file's unsynced 4 KiB pages reach the disk in any order, so a crash keeps any of them. */
  'reordered-writes',
  /**
   * Only an fsync of a directory makes its entries durable, so a crash can lose a new file that was
   * synced. It affects only Node.js programs, because `ctx.disk` has no directories.
   */
  'lost-names',
] as const

/** A kind of disk fault. */
export type DiskFaultKind = (typeof diskFaultKinds)[number]

export const diskErrors = ['short-write', 'ENOSPC', 'EIO'] as const

/** How one call of a program can fail on its disk. */
export type DiskError = (typeof diskErrors)[number]

/** The services that a disk needs from the simulation. */
export interface DiskEnvironment {
  random(label: string): Random
  /** Called when a fault has an actual effect. */
  recordDiskFault(kind: DiskFaultKind): void
}

/** A file system that stores its own files, and is notified of disk events. */
export interface MountedFileSystem {
  crash(losesUnsynced: boolean): void
  /** Undoes the changes of blocking calls that a killed process had not reached yet. */
  kill(): void
  writeBack(file: string): boolean
}

/** Grows by doubling, so that small appends take amortized constant time. */
function ensureCapacity(bytes: Uint8Array, size: number): Uint8Array {
  if (size <= bytes.length) return bytes
  const larger = new Uint8Array(Math.max(size, bytes.length * 2))
  larger.set(bytes)
  return larger
}

class File {
  /** The page cache, which reads see. */
  private cache: Uint8Array = new Uint8Array(64)
  size = 0
  /** The contents that survive a crash. */
  private durable: Uint8Array = new Uint8Array(0)
  private durableSize = 0
  /** Unsynced writes, oldest first. */
  dirty: FileWrite[] = []
  /** Number of writes that have left `dirty`, flushed or not. */
  retiredCount = 0

  write(offset: number, bytes: Uint8Array): void {
    const end = offset + bytes.length
    this.cache = ensureCapacity(this.cache, end)
    this.cache.set(bytes, offset)
    if (end > this.size) this.size = end
    // A Buffer's own `slice` does not copy.
    this.dirty.push({ offset, bytes: this.cache.slice(offset, end) })
  }

  contents(): Uint8Array {
    return this.cache.slice(0, this.size)
  }

  flipBit(bit: number): void {
    const byte = Math.floor(bit / 8)
    this.cache[byte] = this.cache[byte]! ^ (1 << (bit % 8))
    if (byte < this.durableSize) this.durable[byte] = this.durable[byte]! ^ (1 << (bit % 8))
  }

  /** Removes and returns the dirty writes among the file's first `count` writes. */
  retire(count: number): FileWrite[] {
    const retired = this.dirty.splice(0, Math.max(0, count - this.retiredCount))
    this.retiredCount += retired.length
    return retired
  }

  /** Makes the dirty writes among the file's first `count` writes durable. */
  flush(count: number): void {
    for (const { offset, bytes } of this.retire(count)) this.makeDurable(offset, bytes)
  }

  makeDurable(offset: number, bytes: Uint8Array): void {
    const end = offset + bytes.length
    this.durable = ensureCapacity(this.durable, end)
    this.durable.set(bytes, offset)
    if (end > this.durableSize) this.durableSize = end
  }

  crash(): void {
    this.retire(this.retiredCount + this.dirty.length)
    this.cache = this.durable.slice()
    this.size = this.durableSize
  }
}

/**
 * The files of one node. Writes go to the page cache and are immediately readable. An fsync makes
 * all earlier writes durable. A crash keeps the durable data. Of the rest, it keeps a truncated
 * prefix with torn writes, and some of the pages with reordered writes.
 */
export class DiskImage {
  private readonly files = new Map<string, File>()
  readonly faults = new Set<DiskFaultKind>()
  /** The emulated file system of a Node.js program, if the node runs one. */
  mounted: MountedFileSystem | null = null
  /**
   * The number of operations so far, and the last one. The search for failures uses them to crash a
   * node right after a disk operation.
   */
  operationCount = 0
  lastOperation = ''
  lastFile = ''
  /** `null` unless the run needs the names of its calls. */
  observer: { onDiskOperation(disk: DiskImage, operation: string, file: string): void } | null =
    null
  private readonly environment: DiskEnvironment
  private readonly label: string
  private stream: Random | null = null

  /** @param label The label of the disk's random stream. */
  constructor(environment: DiskEnvironment, label: string) {
    this.environment = environment
    this.label = label
  }

  recordOperation(operation: string, file: string): void {
    this.operationCount++
    this.lastOperation = operation
    this.lastFile = file
    this.observer?.onDiskOperation(this, operation, file)
  }

  /** Appends to a file. Returns false, writing nothing, if the disk is full. */
  append(file: string, bytes: Uint8Array): boolean {
    return this.write(file, this.files.get(file)?.size ?? 0, bytes)
  }

  /**
   * Writes at a byte offset, filling any gap with zeros. Returns false, writing nothing, if the
   * disk is full.
   */
  write(file: string, offset: number, bytes: Uint8Array): boolean {
    if (this.faults.has('full')) {
      this.environment.recordDiskFault('full')
      return false
    }
    this.recordOperation('write', file)
    this.open(file).write(offset, bytes)
    return true
  }

  /** A copy of the whole file, page cache included; empty when there is none. */
  read(file: string): Uint8Array {
    const opened = this.files.get(file)
    if (!opened) return new Uint8Array(0)
    if (this.faults.has('bit-rot') && opened.size > 0) {
      opened.flipBit(this.random.int(0, opened.size * 8 - 1))
      this.environment.recordDiskFault('bit-rot')
    }
    return opened.contents()
  }

  /** Returns the file's total number of writes, all of which an fsync starting now covers. */
  countWrites(file: string): number {
    const opened = this.files.get(file)
    return opened ? opened.retiredCount + opened.dirty.length : 0
  }

  /** How many bytes an fsync that starts now has to write. */
  countUnsyncedBytes(file: string): Bytes {
    return sumBy(this.files.get(file)?.dirty ?? [], ({ bytes }) => bytes.length)
  }

  /** Completes an fsync of the file's first `coveredWrites` writes. Returns false if it failed. */
  completeFsync(file: string, coveredWrites: number): boolean {
    const opened = this.files.get(file)
    if (this.faults.has('fsync-fails')) {
      this.environment.recordDiskFault('fsync-fails')
      opened?.retire(coveredWrites)
      return false
    }
    if (this.faults.has('fsync-lies')) {
      this.environment.recordDiskFault('fsync-lies')
      return true
    }
    opened?.flush(coveredWrites)
    return true
  }

  /** Flushes a file without an fsync. Returns false if it had no dirty writes. */
  writeBack(file: string): boolean {
    if (this.mounted?.writeBack(file)) return true
    const opened = this.files.get(file)
    if (opened === undefined || opened.dirty.length === 0) return false
    opened.flush(this.countWrites(file))
    return true
  }

  /** @param losesUnsynced Whether nothing unsynced survives, in place of a random part. */
  crash(losesUnsynced = false): void {
    this.mounted?.crash(losesUnsynced)
    for (const file of this.files.values()) {
      const mayKeepWrites = file.dirty.length > 0 && !losesUnsynced
      if (mayKeepWrites && this.drawReordering()) {
        for (const { offset, bytes } of drawSurvivingPages(file.dirty, this.random))
          file.makeDurable(offset, bytes)
      } else if (mayKeepWrites && this.faults.has('torn-write')) {
        this.environment.recordDiskFault('torn-write')
        const tornIndex = this.random.int(0, file.dirty.length - 1)
        const torn = file.dirty[tornIndex]!
        file.flush(file.retiredCount + tornIndex)
        file.makeDurable(torn.offset, torn.bytes.slice(0, this.random.int(0, torn.bytes.length)))
      }
      file.crash()
    }
  }

  /**
   * Decides whether a crash finds a file's unsynced pages written out of order. If writes may also
   * be torn, each of the two faults gets half of the files.
   */
  drawReordering(): boolean {
    if (!this.faults.has('reordered-writes')) return false
    if (this.faults.has('torn-write') && this.random.chance(1, 2)) return false
    this.environment.recordDiskFault('reordered-writes')
    return true
  }

  setRandom(stream: Random): void {
    this.stream = stream
  }

  wipe(): void {
    this.files.clear()
    this.mounted = null
  }

  /** Created lazily, because most disks never fail. */
  get random(): Random {
    this.stream ??= this.environment.random(this.label)
    return this.stream
  }

  private open(file: string): File {
    return getOrCreate(this.files, file, () => new File())
  }
}
