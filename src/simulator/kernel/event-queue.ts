import { listCapacity, SortedList } from './sorted-list.ts'
import type { Micros } from './time.ts'

/** 32-bit words per entry: a two-word header, then the caller's payload. */
const entryWords = 7
/** Offset of an entry's payload. */
export const headerWords = 2

/** Each wheel level indexes its 256 buckets by one 8-bit digit of the time. */
const digitBits = 8
const digitMask = 255
/** The wheel's range beyond its base: 2³⁰ µs, about 17.9 virtual minutes. */
const horizon = 1_073_741_824
/** The 4 levels of 256 buckets form 32 groups of 32 buckets, so each level has 8 groups. */
const groupBits = 5
const levelBits = 3
/** Offset of the first bucket, after one bitmask word per group. */
const firstBucketOffset = 32
/** Offset of the first entry, after two words per bucket. */
const firstEntryOffset = firstBucketOffset + 2 * 32 * 32
/** The initial layout: zero masks, and each bucket's tail pointing to the bucket itself. */
const emptyWheel = new Int32Array(firstEntryOffset).map((_, word) =>
  (word & 1) === 1 && word > firstBucketOffset ? word - 1 : 0,
)
/** Buckets up to this size are scanned in place. Larger ones cascade to lower levels. */
const scanLimit = 4

/** Rounds a time, relative to the wheel's base, down to the start of its bucket in a group. */
function findBucketStart(offset: number, group: number): number {
  const shift = (group >> levelBits) * digitBits
  return (offset >> shift) << shift
}

/**
 * A priority queue of pending events, ordered by time and then by insertion. It starts as a sorted
 * list, and switches permanently to a timing wheel when the list is full.
 *
 * The wheel is hierarchical (Varghese & Lauck, SOSP 1987, scheme 7), with constant-time push and
 * pop. An entry is stored at the level of the highest base-256 digit in which its time differs from
 * the cursor, in that digit's bucket. When the cursor enters a bucket, its entries cascade to lower
 * levels. Buckets are FIFO lists, and an entry inserted directly into a lower level was always
 * pushed later than those that cascaded there, so ties keep their order without sequence numbers.
 * Entries beyond the horizon wait in an unordered overflow list.
 *
 * An entry is a fixed-size slot in one `Int32Array`, identified by its offset. It is allocated,
 * pushed and popped (possibly repeatedly), then released, so events create no garbage.
 */
export class EventQueue {
  /** The time of the entry that was popped last, µs. */
  time: Micros = 0
  /**
   * The storage: a bitmask of non-empty buckets per group, then the buckets as `[head, tail]`, then
   * the entries as `[next, time − base, ...payload]`. An empty bucket's tail is the bucket's own
   * offset.
   *
   * The array is replaced when full. It starts full on purpose: if the field first changed in a
   * late run, V8 would deoptimize all code that reads it.
   */
  words = emptyWheel
  /** Holds the entries until the switch to the wheel; then `null`. */
  private list: SortedList | null = new SortedList()
  /** Head of the list of released entries, linked by their first words; 0 if empty. */
  private freeList = 0
  /** Offset of the first entry that was never allocated. */
  private nextUnused = firstEntryOffset
  /** Bitmask of non-empty groups, lowest level first. */
  private groupMask = 0
  private base: Micros = 0
  /** How far beyond `base` the wheel accepts entries; 0 while the list is in use. */
  private wheelRange = 0
  /** The time, relative to `base`, from which buckets are indexed. No entry is earlier. */
  private cursor = 0
  private readonly overflowTimes: Micros[] = []
  private readonly overflowEntries: number[] = []

  /** Allocates an entry, which can then be filled and pushed. */
  allocate(): number {
    const entry = this.freeList
    if (entry === 0) return this.allocateNew()
    this.freeList = this.words[entry]!
    return entry
  }

  /** Frees an entry. It must not be pending. */
  release(entry: number): void {
    this.words[entry] = this.freeList
    this.freeList = entry
  }

  /** Converts an entry's offset to a 1-based index. */
  toEntryNumber(entry: number): number {
    // Truncate immediately, so that V8 compiles the division to a multiplication.
    return (((entry - firstEntryOffset) / entryWords) | 0) + 1
  }

  /** Lists all entries ever allocated, including released ones. */
  listAllocated(): number[] {
    return this.findAllocated(0, 0, 0)
  }

  /**
   * Lists the entries ever allocated whose word at index `word` equals `bits` under `mask`. Takes
   * linear time.
   */
  findAllocated(word: number, mask: number, bits: number): number[] {
    const { words, nextUnused } = this
    const found: number[] = []
    for (let entry = firstEntryOffset; entry < nextUnused; entry += entryWords)
      if ((words[entry + word]! & mask) === bits) found.push(entry)
    return found
  }

  /** Enqueues an allocated entry. `time` must not precede the last popped time. */
  push(time: Micros, entry: number): void {
    const offset = time - this.base
    if (offset >= this.cursor && offset < this.wheelRange) {
      this.words[entry + 1] = offset
      this.insert(entry, entry, offset)
    } else this.pushSlowPath(time, entry)
  }

  /** Whether an entry is pending for exactly this time. */
  has(time: Micros): boolean {
    const { list, words } = this
    if (list !== null) return list.has(time)
    const offset = time - this.base
    if (offset < this.cursor || offset >= this.wheelRange)
      return this.listPending().some((pending) => pending.time === time)
    const level = (31 - Math.clz32((offset ^ this.cursor) | 1)) >> 3
    const bucketIndex = (level << digitBits) | ((offset >> (level << 3)) & digitMask)
    const bucket = firstBucketOffset + (bucketIndex << 1)
    for (let current = bucket; current !== words[bucket + 1];) {
      current = words[current]!
      if (words[current + 1] === offset) return true
    }
    return false
  }

  /**
   * Dequeues the next entry due by `limit` µs and sets `time`. Returns −1 if there is none. With
   * `Infinity` for `Number.POSITIVE_INFINITY`, it would be short enough for V8 to inline.
   */
  pop(limit: Micros = Number.POSITIVE_INFINITY): number {
    const { list, words, groupMask } = this
    if (list !== null) {
      const time = list.nextTime()
      const entry = time > limit ? -1 : list.pop()
      if (entry >= 0) this.time = time
      return entry
    }
    if (groupMask === 0) {
      if (this.overflowTimes.length === 0 || limit < this.base + horizon) return -1
      this.rebase(Number.POSITIVE_INFINITY)
      return this.pop(limit)
    }
    const group = 31 - Math.clz32(groupMask & -groupMask)
    const bucketMask = words[group]!
    const bucketIndex = (group << groupBits) + 31 - Math.clz32(bucketMask & -bucketMask)
    const bucket = firstBucketOffset + (bucketIndex << 1)
    const last = words[bucket + 1]!
    let selected = words[bucket]!
    let earliest = words[selected + 1]!
    let previous = bucket
    // All entries of a lowest-level bucket have the same time, so only higher levels need a scan.
    if (group >> levelBits > 0)
      for (let scannedCount = 1, current = selected; current !== last; scannedCount++) {
        if (scannedCount === scanLimit) {
          // If the cursor passed the limit, the caller's next push would rebuild the wheel.
          if (this.base + findBucketStart(earliest, group) > limit) return -1
          this.cascade(bucket, group)
          return this.pop(limit)
        }
        const next = words[current]!
        const offset = words[next + 1]!
        if (offset < earliest) {
          earliest = offset
          previous = current
          selected = next
        }
        current = next
      }
    const time = this.base + earliest
    if (time > limit) return -1
    if (selected !== last) words[previous] = words[selected]!
    else {
      words[bucket + 1] = previous
      if (previous === bucket) this.markFirstBucketEmpty(group)
    }
    this.time = time
    return selected
  }

  /**
   * The pending entries in the order in which they would be popped; for inspection, not for the hot
   * path.
   */
  listPending(): { time: Micros; entry: number }[] {
    if (this.list !== null) return this.list.listPending()
    const { words, overflowTimes, overflowEntries } = this
    const pending: { time: Micros; entry: number }[] = []
    for (let bucket = firstBucketOffset; bucket < firstEntryOffset; bucket += 2)
      for (let current = bucket; current !== words[bucket + 1];) {
        current = words[current]!
        pending.push({ time: this.base + words[current + 1]!, entry: current })
      }
    for (const [index, time] of overflowTimes.entries())
      pending.push({ time, entry: overflowEntries[index]! })
    // The sort is stable, so ties stay in insertion order.
    return pending.sort((a, b) => a.time - b.time)
  }

  private allocateNew(): number {
    const entry = this.nextUnused
    this.nextUnused = entry + entryWords
    if (this.nextUnused > this.words.length) {
      const words = new Int32Array(
        firstEntryOffset + Math.max(2 * (entry - firstEntryOffset), 64 * entryWords),
      )
      words.set(this.words)
      this.words = words
    }
    return entry
  }

  /** Appends a linked chain of same-time entries to their bucket. */
  private insert(first: number, last: number, offset: number): void {
    const { words } = this
    // ⌊the highest bit that differs / 8⌋
    const level = (31 - Math.clz32((offset ^ this.cursor) | 1)) >> 3
    const bucketIndex = (level << digitBits) | ((offset >> (level << 3)) & digitMask)
    const bucket = firstBucketOffset + (bucketIndex << 1)
    words[words[bucket + 1]!] = first
    words[bucket + 1] = last
    const group = bucketIndex >> groupBits
    // JavaScript takes shift counts modulo 32.
    words[group]! |= 1 << bucketIndex
    this.groupMask |= 1 << group
  }

  /**
   * Clears the lowest set bit of the group's mask, and the group's own bit if the group is now
   * empty.
   */
  private markFirstBucketEmpty(group: number): void {
    const { words } = this
    const bucketMask = words[group]!
    const rest = bucketMask & (bucketMask - 1)
    words[group] = rest
    if (rest === 0) this.groupMask &= this.groupMask - 1
  }

  /** Advances the cursor to the first non-empty bucket, and moves its entries to lower levels. */
  private cascade(bucket: number, group: number): void {
    const { words } = this
    const last = words[bucket + 1]!
    let current = words[bucket]!
    this.cursor = findBucketStart(words[current + 1]!, group)
    words[bucket + 1] = bucket
    this.markFirstBucketEmpty(group)
    for (;;) {
      const first = current
      const offset = words[current + 1]!
      let next = words[current]!
      while (current !== last && words[next + 1] === offset) {
        current = next
        next = words[current]!
      }
      this.insert(first, current, offset)
      if (current === last) return
      current = next
    }
  }

  /** Handles pushes in list mode, beyond the horizon or before the cursor. */
  private pushSlowPath(time: Micros, entry: number): void {
    const { list } = this
    if (list !== null && list.size < listCapacity) list.push(time, entry)
    else if (list !== null) {
      this.switchToWheel(list)
      this.push(time, entry)
    } else if (time - this.base >= horizon) {
      this.overflowTimes.push(time)
      this.overflowEntries.push(entry)
    } else {
      this.rebase(time)
      this.push(time, entry)
    }
  }

  private switchToWheel(list: SortedList): void {
    this.list = null
    this.wheelRange = horizon
    for (let time = list.nextTime(); list.size > 0; time = list.nextTime())
      this.push(time, list.pop())
  }

  /**
   * Rebuilds the wheel from the earliest pending time or `baseMax`, whichever is less, and moves in
   * the overflow entries that now fit.
   */
  private rebase(baseMax: Micros): void {
    const pending = this.listPending()
    this.words.set(emptyWheel)
    this.groupMask = 0
    this.overflowTimes.length = 0
    this.overflowEntries.length = 0
    this.base = Math.min(baseMax, pending[0]?.time ?? baseMax)
    this.cursor = 0
    for (const { time, entry } of pending) this.push(time, entry)
  }
}
