import type { Micros } from './time.ts'

/**
 * Maximum number of entries. In longer lists, inserts would be slowed by far-future entries such as
 * scheduled faults.
 */
export const listCapacity = 12
/** The buffers are larger than the capacity, so that compaction is rare. */
const bufferSize = 64

/**
 * A small priority queue ordered by time and then by insertion. It uses insertion sort from the
 * back. An entry is an integer id that the caller chooses.
 */
export class SortedList {
  private readonly times = new Float64Array(bufferSize)
  private readonly entries = new Int32Array(bufferSize)
  private head = 0
  private end = 0

  get size(): number {
    return this.end - this.head
  }

  push(time: Micros, entry: number): void {
    if (this.end === bufferSize) this.compact()
    const { times, entries, head } = this
    let index = this.end
    this.end = index + 1
    for (; index > head && times[index - 1]! > time; index--) {
      times[index] = times[index - 1]!
      entries[index] = entries[index - 1]!
    }
    times[index] = time
    entries[index] = entry
  }

  /** The time of the first entry, µs; `Infinity` when there is none. */
  nextTime(): Micros {
    const { head } = this
    if (head === this.end) return Infinity
    const time = this.times[head]!
    // Return an int32 where possible: V8 boxes values read from a Float64Array, and values derived
    // from them.
    return (time | 0) === time ? time | 0 : time
  }

  /** Removes and returns the first entry; −1 if the list is empty. */
  pop(): number {
    const { head } = this
    if (head === this.end) return -1
    this.head = head + 1
    return this.entries[head]!
  }

  has(time: Micros): boolean {
    for (let index = this.head; index < this.end; index++)
      if (this.times[index] === time) return true
    return false
  }

  listPending(): { time: Micros; entry: number }[] {
    const pending = []
    for (let index = this.head; index < this.end; index++)
      pending.push({ time: this.times[index]!, entry: this.entries[index]! })
    return pending
  }

  private compact(): void {
    this.times.copyWithin(0, this.head, this.end)
    this.entries.copyWithin(0, this.head, this.end)
    this.end -= this.head
    this.head = 0
  }
}
