import { activities, runAsActivity } from '../../../simulator/kernel/activity.ts'

/**
 * The visited set of a breadth-first search: a hash table of state ids over a list of fingerprint
 * records. It is plain data, so threads can share it.
 */
export interface VisitedTable {
  /**
   * Each slot has a state's id + 1 in the bits of `mask`, and the fingerprint's high half in the
   * other bits. The `n`th probe is at `(low & mask) ^ n`.
   */
  readonly slots: Int32Array
  readonly mask: number
  /** Per state id, `recordLength` integers; see the offsets below. */
  readonly records: Int32Array
  /** Flags and counters shared between threads; `null` if the table is not shared. */
  readonly signals: Int32Array | null
}

/**
 * Shared memory and atomics, provided by the code that starts the threads. Operations return the
 * previous value.
 */
export interface SharedMemory {
  /** Allocates a zeroed array in shared memory. */
  ints(length: number): Int32Array
  add(ints: Int32Array, offset: number, value: number): number
  compareExchange(ints: Int32Array, offset: number, expected: number, value: number): number
}

/**
 * The length of a record, followed by the offsets of its fields: the halves of a state's 64-bit
 * fingerprint, its parent, and its sleep set.
 */
export const recordLength = 4
export const recordHighOffset = 0
export const recordLowOffset = 1
/** Holds the parent's id minus `unusedParent`, so that zeroed memory means no state. */
export const recordParentOffset = 2
export const recordSleepersOffset = 3
/** The parent of an id that belongs to no state. */
export const unusedParent = -2

/** Offsets in `signals`: the number of allocated ids, and a flag that the round has ended. */
export const allocatedCountIndex = 0
export const roundEndedIndex = 1

const slotsMin = 1 << 4
/**
 * Each resize rehashes everything, so the table grows 16-fold below `smallTableSlots`, and fourfold
 * below `mediumTableSlots`. Beyond that it doubles, to save memory.
 */
const smallTableSlots = 1 << 16
const mediumTableSlots = 1 << 24
/**
 * XOR probing leaves a page of this many slots only if it is full, which does not happen at a load
 * factor of 2/3.
 */
const pageSlots = 1 << 12
const rehashBatchSize = 1 << 10

/** Returns the number of ids that fit. */
export function getCapacity({ mask }: Pick<VisitedTable, 'mask'>): number {
  return Math.floor((2 * mask) / 3)
}

/** Creates an empty table with room for `count` ids. */
export function createTable(count: number, memory: SharedMemory | null): VisitedTable {
  let length = slotsMin
  while (getCapacity({ mask: length - 1 }) < count)
    length *= length < smallTableSlots ? 16 : length < mediumTableSlots ? 4 : 2
  const allocate = (size: number) => memory?.ints(size) ?? new Int32Array(size)
  return {
    slots: allocate(length),
    mask: length - 1,
    records: allocate(recordLength * getCapacity({ mask: length - 1 })),
    signals: memory?.ints(2) ?? null,
  }
}

/**
 * Rehashes the states with ids below `allocated` into an empty table. The work is split into
 * `count` parts that write to disjoint ranges, and this call does part `index`.
 */
export function rehashPart(
  from: VisitedTable,
  to: VisitedTable,
  allocated: number,
  index: number,
  count: number,
): void {
  const getBoundary = (total: number, share: number) => Math.floor((total * share) / count)
  const length = recordLength * allocated
  to.records.set(
    from.records.subarray(getBoundary(length, index), getBoundary(length, index + 1)),
    getBoundary(length, index),
  )
  const pages = Math.ceil(to.slots.length / pageSlots)
  // Rehashing a large table takes seconds, in the middle of a search.
  runAsActivity(activities.internal, () =>
    fillSlots(
      to,
      from.records,
      allocated,
      pageSlots * getBoundary(pages, index),
      pageSlots * getBoundary(pages, index + 1),
    ),
  )
}

function fillSlots(
  { slots, mask }: VisitedTable,
  records: Int32Array,
  allocated: number,
  first: number,
  end: number,
): void {
  // Write first: fresh memory that is read before it is written is mapped twice, and the second
  // mapping interrupts all threads.
  slots.fill(0, first, end)
  const ids = new Int32Array(rehashBatchSize)
  for (let batchStart = 0; batchStart < allocated; batchStart += rehashBatchSize) {
    // Select this part's states without branching: with several parts, the processor would
    // mispredict that branch, and could not overlap the cache misses of the insertions.
    const batchEnd = Math.min(allocated, batchStart + rehashBatchSize)
    let count = 0
    for (let id = batchStart; id < batchEnd; id++) {
      const homeSlot = records[recordLength * id + recordLowOffset]! & mask
      ids[count] = id
      // The sign bit is set if first <= homeSlot < end.
      count += (~(homeSlot - first) & (homeSlot - end)) >>> 31
    }
    for (let index = 0; index < count; index++) {
      const id = ids[index]!
      const offset = recordLength * id
      if (records[offset + recordParentOffset] === 0) continue
      const homeSlot = records[offset + recordLowOffset]! & mask
      let probe = 0
      while (slots[homeSlot ^ probe] !== 0) probe++
      slots[homeSlot ^ probe] = (records[offset + recordHighOffset]! & ~mask) | (id + 1)
    }
  }
}
