import { isFingerprintLess } from '../order/fingerprints.ts'
import { idOffset } from '../order/frontier.ts'
import {
  type SuccessorBatch,
  successorIdOffset,
  successorKeyHighOffset,
  successorKeyLowOffset,
  successorSleepersOffset,
  successorStride,
  successorVectorOffset,
} from '../states/successor-batch.ts'
import {
  allocatedCountIndex,
  createTable,
  getCapacity,
  recordHighOffset,
  recordLength,
  recordLowOffset,
  recordParentOffset,
  recordSleepersOffset,
  rehashPart,
  type SharedMemory,
  unusedParent,
  type VisitedTable,
} from './table.ts'

/** The most ids that a thread allocates at once. Those left at the end of a level stay unused. */
const blockLengthMax = 512

/**
 * One thread's handle on the visited table. If several states of one depth lead to a state, its
 * parent is the one with the least fingerprint, so that traces do not depend on timing.
 *
 * The table is lock-free. A thread writes a record under an id of its own, then publishes the id by
 * compare-and-swap on an empty slot. Reads need no atomics, which are slow calls in V8: a slot is
 * written once, a record is reached only through its slot, and a thread that acts on a stale slot
 * or parent fails its swap and retries.
 */
export class VisitedSet {
  table = createTable(0, null)
  /** Set once the table is shared. */
  memory: SharedMemory | null = null
  /** The number of states that this thread has added. */
  size = 0
  /** The lowest id of the next level (breadth-first depth). Earlier states keep their parents. */
  levelStart = 0
  /** How many more ids this thread may allocate in a shared table. */
  allowance = 0
  /** Keeps the prefetch reads from being optimized away. */
  fetched = 0
  /** The range of allocated ids that are not used yet. */
  private nextId = 0
  private blockEnd = -1
  private sizeAtLevelStart = 0

  /**
   * All ids in use are below this. A shared table keeps that count in `signals`, which is otherwise
   * `null`.
   */
  get allocated(): number {
    return this.table.signals?.[allocatedCountIndex] ?? this.nextId
  }

  /** Memory use of the table, in bytes. Records take none until they are written. */
  get bytes(): number {
    return (
      this.table.slots.byteLength + Int32Array.BYTES_PER_ELEMENT * recordLength * this.allocated
    )
  }

  getHigh(id: number): number {
    return this.table.records[recordLength * id + recordHighOffset]!
  }

  getLow(id: number): number {
    return this.table.records[recordLength * id + recordLowOffset]!
  }

  /** Returns -1 for an initial state, and `unusedParent` for an id without a state. */
  getParent(id: number): number {
    return this.table.records[recordLength * id + recordParentOffset]! + unusedParent
  }

  /** Returns the groups of steps that sleep in a state (see `sleep-sets.ts`), as a bit set. */
  getSleepers(id: number): number {
    return this.table.records[recordLength * id + recordSleepersOffset]!
  }

  /** Puts more groups to sleep in a state. */
  addSleepers(id: number, sleepers: number): void {
    const { records, signals } = this.table
    const offset = recordLength * id + recordSleepersOffset
    for (let stored = records[offset]!; (sleepers & ~stored) !== 0; stored = records[offset]!)
      if (signals === null) records[offset] = stored | sleepers
      else this.memory!.compareExchange(records, offset, stored, stored | sleepers)
  }

  /** Starts the next level at this id. */
  startLevel(levelStart: number): void {
    this.levelStart = levelStart
    this.sizeAtLevelStart = this.size
    if (this.table.signals !== null) this.blockEnd = this.nextId
  }

  /** Switches to a shared table. */
  share(table: VisitedTable, memory: SharedMemory): void {
    this.blockEnd = this.nextId
    this.memory = memory
    this.table = table
  }

  /**
   * Makes room for `count` states, and returns whether that succeeded. A shared table grows only
   * between rounds.
   */
  makeRoom(count: number): boolean {
    const { table, nextId } = this
    if (table.signals !== null) return count + blockLengthMax <= this.allowance
    if (nextId + count > getCapacity(table)) {
      this.table = createTable(nextId + count, null)
      rehashPart(table, this.table, nextId, 0, 1)
    }
    return true
  }

  /** Returns the id of the 64-bit fingerprint with these halves, or -1. */
  find(high: number, low: number): number {
    const { slots, records, mask } = this.table
    for (let probe = 0; ; probe++) {
      const entry = slots[(low & mask) ^ probe]!
      if (entry === 0) return -1
      if (((entry ^ high) & ~mask) !== 0) continue
      const id = (entry & mask) - 1
      const offset = recordLength * id
      if (records[offset + recordHighOffset] === high && records[offset + recordLowOffset] === low)
        return id
    }
  }

  /**
   * Adds a state that `find` just missed, and returns its id; -1 if another thread added it first.
   */
  add(high: number, low: number, parent: number, sleepers = 0): number {
    const { slots, records, mask, signals } = this.table
    if (this.nextId === this.blockEnd) this.allocateBlock()
    const id = this.nextId
    const offset = recordLength * id
    records[offset + recordHighOffset] = high
    records[offset + recordLowOffset] = low
    records[offset + recordParentOffset] = parent - unusedParent
    records[offset + recordSleepersOffset] = sleepers
    const newEntry = (high & ~mask) | (id + 1)
    for (let probe = 0; ; probe++) {
      const slot = (low & mask) ^ probe
      let entry = slots[slot]!
      if (entry === 0) {
        if (signals === null) slots[slot] = newEntry
        else entry = this.memory!.compareExchange(slots, slot, 0, newEntry)
        if (entry === 0) break
      }
      if (signals !== null && ((entry ^ high) & ~mask) === 0 && this.discardIfDuplicate(entry, id))
        return -1
    }
    this.size++
    return this.nextId++
  }

  /**
   * Called when a next-level state is reached again. Keeps the parent with the lesser fingerprint.
   */
  updateParent(id: number, parent: number): void {
    const { records, signals } = this.table
    const offset = recordLength * id + recordParentOffset
    const parentOffset = recordLength * parent
    for (let stored = records[offset]!; stored !== parent - unusedParent;) {
      const storedOffset = recordLength * (stored + unusedParent)
      if (
        !isFingerprintLess(
          records[parentOffset + recordHighOffset]!,
          records[parentOffset + recordLowOffset]!,
          records[storedOffset + recordHighOffset]!,
          records[storedOffset + recordLowOffset]!,
        )
      )
        return
      if (signals === null) records[offset] = parent - unusedParent
      else this.memory!.compareExchange(records, offset, stored, parent - unusedParent)
      stored = records[offset]!
    }
  }

  /**
   * Adds a batch of successors, whose parents' queue records (id, hash and encoded state) are in
   * `vectors`. Compacts the batch to the new states, and fills in their ids.
   */
  addAll(batch: SuccessorBatch, vectors: Int32Array): void {
    const { items, end } = batch
    const { levelStart } = this
    let to = 0
    // `| 0` spares V8 an overflow check.
    for (let offset = 0; offset < end; offset = (offset + successorStride) | 0) {
      const high = items[(offset + successorKeyHighOffset) | 0]!
      const low = items[(offset + successorKeyLowOffset) | 0]!
      const knownId = this.find(high, low)
      if (knownId < levelStart && knownId >= 0) continue
      const vectorOffset = items[(offset + successorVectorOffset) | 0]!
      const parent = vectors[(vectorOffset - idOffset) | 0]!
      const sleepers = items[(offset + successorSleepersOffset) | 0]!
      if (knownId >= 0) {
        this.addSleepers(knownId, sleepers)
        this.updateParent(knownId, parent)
        continue
      }
      const id = this.add(high, low, parent, sleepers)
      if (id < 0) continue
      for (let field = 0; field < successorStride; field++)
        items[(to + field) | 0] = items[(offset + field) | 0]!
      items[to + successorIdOffset] = id
      to += successorStride
    }
    batch.end = to
  }

  /**
   * Prefetches the batch's slots. A branch-free loop lets the processor overlap the cache misses.
   */
  prefetch({ items, end }: SuccessorBatch): void {
    const { slots, mask } = this.table
    let fetched = 0
    for (let offset = successorKeyLowOffset; offset < end; offset = (offset + successorStride) | 0)
      fetched |= slots[items[offset]! & mask]!
    this.fetched = fetched & 1
  }

  /**
   * If `entry` refers to the same state as the unpublished record `id`, discards that record and
   * returns true.
   */
  private discardIfDuplicate(entry: number, id: number): boolean {
    const other = (entry & this.table.mask) - 1
    if (this.getHigh(other) !== this.getHigh(id) || this.getLow(other) !== this.getLow(id))
      return false
    this.updateParent(other, this.getParent(id))
    this.addSleepers(other, this.getSleepers(id))
    this.table.records[recordLength * id + recordParentOffset] = 0
    return true
  }

  private allocateBlock(): void {
    // Keep blocks small on small levels, so that at most an eighth of the ids stay unused.
    const length = Math.min(blockLengthMax, 1 + ((this.size - this.sizeAtLevelStart) >> 3))
    this.nextId = this.memory!.add(this.table.signals!, allocatedCountIndex, length)
    this.blockEnd = this.nextId + length
    this.allowance -= length
  }
}
