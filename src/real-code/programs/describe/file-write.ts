import type { Action } from '../../shared/describe/event-notes.ts'
import type { Origin } from '../../shared/describe/origin.ts'
import type { ContentChange, Inode } from '../files/inode.ts'
import {
  formatContents,
  formatData,
  formatDifference,
  formatLines,
  SMALL_SIZE_MAX,
} from './file-contents.ts'

/** A larger file that is overwritten in place consists of pages, and is not compared whole. */
const OVERWRITTEN_SIZE_MAX = 4_096

/** Bounds the bytes of large files that one node copies and compares in a run. */
export class ComparisonBudget {
  private remaining = 8 * 1_024 * 1_024

  /** Returns the bytes as a string; `null` if they exceed the budget. */
  copy(bytes: Buffer): string | null {
    if (bytes.length > SMALL_SIZE_MAX) {
      if (bytes.length > this.remaining) return null
      this.remaining -= bytes.length
    }
    return bytes.toString('latin1')
  }
}

/**
 * A series of `fs` calls that together write one file, such as open, write, fsync and rename. It
 * copies only the bytes that it replaces, so an append costs the same in a file of any size.
 */
export class FileWrite {
  readonly inode: Inode
  path: string
  /** The code that first stored data. */
  origin: Origin | undefined
  /** The last of its calls that a report can show. */
  lastAction: Action | undefined
  hasData = false
  isSynced = false
  isAppend = false
  /** Whether a report shows its single calls, as after a crash, fault or reader between them. */
  showsCalls = false
  /** Whether another call has looked at the file since this write began. */
  isObserved = false
  /** What it has changed, once it is complete. */
  difference: string | undefined
  private readonly budget: ComparisonBudget
  private previousPath: string | undefined
  private isDeleted = false
  /** The size of the file before the write, and the first position that has changed since. */
  private previousSize: number
  private start: number
  /** The previous contents from `start` on; `null` if they are not kept. */
  private replaced: string | null = ''

  constructor(inode: Inode, path: string, budget: ComparisonBudget) {
    this.budget = budget
    this.inode = inode
    this.path = path
    this.previousSize = inode.contents.size
    this.start = inode.contents.size
  }

  /** Whether it has replaced data, which the arguments of its calls do not show. */
  get replacesData(): boolean {
    return this.start < this.previousSize
  }

  /** Whether a further change belongs to this write, as opposed to the next one. */
  accepts(change: ContentChange): boolean {
    const startsAgain = this.hasData && ('size' in change ? change.size : change.offset) === 0
    return !startsAgain && !this.isSynced && this.previousPath === undefined
  }

  /** Call this before the change is applied. */
  addChange(change: ContentChange): void {
    const { bytes } = this.inode.contents
    const position = 'size' in change ? change.size : change.offset
    if ('bytes' in change) {
      this.hasData = true
      const rewritesSmallFile = position === 0 && bytes.length <= OVERWRITTEN_SIZE_MAX
      if (position !== bytes.length && !rewritesSmallFile) {
        this.showsCalls = true
        this.replaced = null
      }
    }
    if (position >= this.start) return
    if (this.replaced !== null)
      this.replaced =
        this.budget.copy(bytes.subarray(position, this.start))?.concat(this.replaced) ?? null
    this.start = position
  }

  /** Whether it has filled an empty file, so that a rename only publishes its data. */
  get isNewFile(): boolean {
    return this.previousSize === 0 && this.previousPath === undefined
  }

  /** @param target the file that had the new name */
  addRename(path: string, target: Inode | undefined): void {
    this.previousPath = this.path
    this.path = path
    this.start = 0
    this.previousSize = target?.contents.size ?? 0
    this.replaced = target ? this.budget.copy(target.contents.bytes) : ''
  }

  /** Compares the file with its previous contents. Call this before anything else changes it. */
  complete(): void {
    const { start, replaced, previousSize } = this
    const { bytes } = this.inode.contents
    this.replaced = null
    this.isDeleted = this.inode.links === 0
    this.isAppend = (this.isAppend || start > 0) && !this.replacesData && !this.previousPath
    this.showsCalls ||= !this.hasData
    const written = replaced === null ? null : this.budget.copy(bytes.subarray(start))
    if (replaced === null || written === null) {
      if (!this.showsCalls) this.difference = `${previousSize} bytes → ${formatData(bytes)}`
      return
    }
    if (this.replacesData) this.difference = formatDifference(replaced, written, start)
    else this.difference = this.isAppend ? formatLines(written) : formatContents(written)
  }

  /**
   * Formats the write without its difference, such as `writes and syncs state.json`.
   * @param hasCrashes whether the node crashes in the run, so that durability matters
   */
  formatHead(formatName: (path: string) => string, hasCrashes: boolean): string {
    // The longer form names the rename itself.
    const isReplacement = this.previousPath !== undefined && this.replacesData && !hasCrashes
    const verb = `${this.isAppend ? 'appends to' : isReplacement ? 'replaces' : 'writes'}${this.isSynced ? ' and syncs' : ''}`
    const head = `${verb} ${this.isDeleted ? 'the deleted file ' : ''}${formatName(this.path)}`
    if (!hasCrashes) return head
    const rename = this.previousPath ? ` by renaming ${formatName(this.previousPath)}` : ''
    return `${head}${rename}${this.isSynced ? '' : ' without fsync'}`
  }
}
