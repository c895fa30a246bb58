import { numberBefore } from '../order/frontier.ts'
import {
  type Prospects,
  prospectHighAt,
  prospectLength,
  prospectLowAt,
  prospectNodeAt,
  prospectNumberAt,
  prospectPlaceAt,
  prospectStepAt,
} from '../states/prospects.ts'
import {
  capacityOf,
  highAt,
  lowAt,
  moveShare,
  parentAt,
  recordLength,
  type SharedMemory,
  type Table,
  tableFor,
  takenAt,
  unused,
} from './table.ts'

/** How many numbers a thread takes at once at most. What it has not used by the end of a depth stays unused. */
const longestBlock = 512

/**
 * One thread's access to the table of visited states. Of the states that one is found from at one depth, its parent is
 * that with the least fingerprint, so that the way to it does not depend on who comes first.
 *
 * Threads share the table without locks. Each writes a record under a number
 * of its own, and then publishes the number by compare-and-swap on an empty slot. Reading takes no atomic operation,
 * which is a call in V8: a slot is written once, a record is reached only by way of its number, and whoever acts on an
 * outdated empty slot or parent fails to swap, and looks again.
 */
export class Visited {
  table = tableFor(0, null)
  /** Where the table is, once it is shared. */
  memory: SharedMemory | null = null
  /** How many states this thread has added. */
  size = 0
  /** The least number of the states of the next depth; those before keep their parents. */
  levelStart = 0
  /** How many more numbers it may take of a table that is shared. */
  allowance = 0
  /** Keeps reads alive that are made only to fill the cache. */
  fetched = 0
  /** The numbers that it has taken, and not used. */
  private next = 0
  private blockEnd = -1
  private sizeAtTurn = 0

  /** All numbers in use are below it. */
  get taken(): number {
    return this.table.signals?.[takenAt] ?? this.next
  }

  /** How much memory the table takes, bytes. */
  get bytes(): number {
    return this.table.slots.byteLength + this.table.records.byteLength
  }

  highOf(number: number): number {
    return this.table.records[recordLength * number + highAt]!
  }

  lowOf(number: number): number {
    return this.table.records[recordLength * number + lowAt]!
  }

  /** -1 of a beginning, and `unused` of a number that no state has. */
  parentOf(number: number): number {
    return this.table.records[recordLength * number + parentAt]! + unused
  }

  /** The next depth begins with this number. */
  turn(levelStart: number): void {
    this.levelStart = levelStart
    this.sizeAtTurn = this.size
    if (this.table.signals !== null) this.blockEnd = this.next
  }

  /** Goes on in a table that others use too. */
  share(table: Table, memory: SharedMemory): void {
    this.blockEnd = this.next
    this.memory = memory
    this.table = table
  }

  /** Whether so many states can be added. A table that is shared grows only between rounds. */
  makeRoom(count: number): boolean {
    const { table, next } = this
    if (table.signals !== null) return count + longestBlock <= this.allowance
    if (next + count > capacityOf(table)) {
      this.table = tableFor(next + count, null)
      moveShare(table, this.table, next, 0, 1)
    }
    return true
  }

  /** The number of a fingerprint, or -1. */
  find(high: number, low: number): number {
    const { slots, records, mask } = this.table
    for (let probe = 0; ; probe++) {
      const entry = slots[(low & mask) ^ probe]!
      if (entry === 0) return -1
      if (((entry ^ high) & ~mask) !== 0) continue
      const number = (entry & mask) - 1
      const at = recordLength * number
      if (records[at + highAt] === high && records[at + lowAt] === low) return number
    }
  }

  /** Adds a state that was not there just now, and tells its number; -1 when another thread was faster. */
  add(high: number, low: number, parent: number): number {
    const { slots, records, mask, signals } = this.table
    if (this.next === this.blockEnd) this.takeBlock()
    const number = this.next
    const at = recordLength * number
    records[at + highAt] = high
    records[at + lowAt] = low
    records[at + parentAt] = parent - unused
    const own = (high & ~mask) | (number + 1)
    for (let probe = 0; ; probe++) {
      const slot = (low & mask) ^ probe
      let entry = slots[slot]!
      if (entry === 0) {
        if (signals === null) slots[slot] = own
        else entry = this.memory!.compareExchange(slots, slot, 0, own)
        if (entry === 0) break
      }
      if (signals !== null && ((entry ^ high) & ~mask) === 0 && this.yields(entry, number)) return -1
    }
    this.size++
    return this.next++
  }

  /** A state of the next depth was found again. */
  meet(number: number, parent: number): void {
    const { records, signals } = this.table
    const at = recordLength * number + parentAt
    const own = recordLength * parent
    for (let held = records[at]!; held !== parent - unused; ) {
      const other = recordLength * (held + unused)
      if (
        !isLess(
          records[own + highAt]!,
          records[own + lowAt]!,
          records[other + highAt]!,
          records[other + lowAt]!,
        )
      )
        return
      if (signals === null) records[at] = parent - unused
      else this.memory!.compareExchange(records, at, held, parent - unused)
      held = records[at]!
    }
  }

  /**
   * Adds the states that prospects lead to from those whose vectors stand in `vectors` as in a frontier. The prospects of
   * new states remain, each with its number.
   */
  addAll(prospects: Prospects, vectors: Int32Array): void {
    const { items, end } = prospects
    const { levelStart } = this
    let to = 0
    for (let at = 0; at < end; at += prospectLength) {
      const high = items[at + prospectHighAt]!
      const low = items[at + prospectLowAt]!
      const known = this.find(high, low)
      if (known < levelStart && known >= 0) continue
      const place = items[at + prospectPlaceAt]!
      const parent = vectors[place - numberBefore]!
      if (known >= 0) {
        this.meet(known, parent)
        continue
      }
      const number = this.add(high, low, parent)
      if (number < 0) continue
      items[to + prospectStepAt] = items[at + prospectStepAt]!
      items[to + prospectNodeAt] = items[at + prospectNodeAt]!
      items[to + prospectHighAt] = high
      items[to + prospectLowAt] = low
      items[to + prospectNumberAt] = number
      items[to + prospectPlaceAt] = place
      to += prospectLength
    }
    prospects.end = to
  }

  /** Brings the slots of prospects into the cache: in a loop without branches, the processor waits for many at once. */
  prefetch({ items, end }: Prospects): void {
    const { slots, mask } = this.table
    let fetched = 0
    for (let at = prospectLowAt; at < end; at += prospectLength) fetched |= slots[items[at]! & mask]!
    this.fetched = fetched & 1
  }

  /** Takes back a record that is not published yet, if the entry of a slot is of the same state. */
  private yields(entry: number, number: number): boolean {
    const other = (entry & this.table.mask) - 1
    if (this.highOf(other) !== this.highOf(number) || this.lowOf(other) !== this.lowOf(number)) return false
    this.meet(other, this.parentOf(number))
    this.table.records[recordLength * number + parentAt] = 0
    return true
  }

  private takeBlock(): void {
    // Few where a depth has few states, so that an eighth at most stays unused.
    const length = Math.min(longestBlock, 1 + ((this.size - this.sizeAtTurn) >> 3))
    this.next = this.memory!.add(this.table.signals!, takenAt, length)
    this.blockEnd = this.next + length
    this.allowance -= length
  }
}

/** Whether a fingerprint is less than another. */
export function isLess(high: number, low: number, otherHigh: number, otherLow: number): boolean {
  return high < otherHigh || (high === otherHigh && low < otherLow)
}
