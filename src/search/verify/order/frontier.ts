import { sum, sumBy } from '../../../simulator/data/collections.ts'
import {
  type SuccessorBatch,
  successorHighOffset,
  successorIdOffset,
  successorLowOffset,
  successorStride,
  successorVectorOffset,
} from '../states/successor-batch.ts'
import type { QueuedState } from './order.ts'

/** A new chunk is as long as all earlier ones together, clamped to this range. */
const chunkLengthMin = 1 << 12
const chunkLengthMax = 1 << 18
/** The maximum number of chunks kept for reuse. */
const spareChunksMax = 8
const emptyChunk = new Int32Array(0)
/**
 * The length of the header before each vector (a state encoded as integers): vector length, state
 * id, and the high and low halves of the state's 64-bit hash.
 */
export const frontierHeaderLength = 4
/** Offsets of the header fields, counted backwards from the start of the vector. */
export const idOffset = 3
export const highOffset = 2
export const lowOffset = 1

/**
 * A FIFO queue of the states of one depth, stored as header-plus-vector records in large chunks.
 */
export class Frontier {
  /** The number of states. */
  size = 0
  private readonly chunks: Int32Array[] = []
  private readonly lengths: number[] = []
  private readonly spareChunks: Int32Array[]
  /** The last chunk, and the end of its used part. */
  lastChunk: Int32Array = new Int32Array(0)
  private end = 0

  /** @param spareChunks a pool of free chunks, which readers refill */
  constructor(spareChunks: Int32Array[] = []) {
    this.spareChunks = spareChunks
  }

  /** Memory use in bytes. */
  get bytes(): number {
    return sumBy(this.chunks, (chunk) => chunk.byteLength)
  }

  push(vector: Int32Array, length: number, index: number, high: number, low: number): void {
    const offset = this.reserve(length)
    for (let i = 0; i < length; i++) this.lastChunk[offset + i] = vector[i]!
    this.commit(length, index, high, low)
  }

  /**
   * Reserves space for a vector and returns its offset in `lastChunk`. Call `commit` to keep it.
   */
  reserve(length: number): number {
    const needed = length + frontierHeaderLength
    if (this.end + needed > this.lastChunk.length) this.addChunk(needed)
    return this.end + frontierHeaderLength
  }

  /** Adds the state whose vector was written at the reserved offset. */
  commit(length: number, index: number, high: number, low: number): void {
    const { lastChunk, end } = this
    lastChunk[end] = length
    lastChunk[end + 1] = index
    lastChunk[end + 2] = high
    lastChunk[end + 3] = low
    this.end = end + length + frontierHeaderLength
    this.lengths[this.lengths.length - 1] = this.end
    this.size++
  }

  /**
   * Adds a record for each successor in the batch, initialized with its parent's vector from
   * `vectors`. Updates each successor's vector offset to point into `lastChunk`.
   */
  addAll({ items, end }: SuccessorBatch, vectors: Int32Array, length: number): void {
    const stride = length + frontierHeaderLength
    const count = end / successorStride
    if (this.end + count * stride > this.lastChunk.length) this.addChunk(count * stride)
    const { lastChunk } = this
    let to = this.end
    for (let offset = 0; offset < end; offset += successorStride) {
      const from = items[offset + successorVectorOffset]!
      lastChunk[to] = length
      lastChunk[to + 1] = items[offset + successorIdOffset]!
      lastChunk[to + 2] = items[offset + successorHighOffset]!
      lastChunk[to + 3] = items[offset + successorLowOffset]!
      to += frontierHeaderLength
      items[offset + successorVectorOffset] = to
      for (let slot = 0; slot < length; slot++)
        lastChunk[(to + slot) | 0] = vectors[(from + slot) | 0]!
      to += length
    }
    this.end = to
    this.lengths[this.lengths.length - 1] = to
    this.size += count
  }

  /** Takes ownership of an array of consecutive records. */
  adopt(records: Int32Array): void {
    if (records.length === 0) return
    this.lastChunk = records
    this.end = records.length
    this.chunks.push(records)
    this.lengths.push(records.length)
    this.size += records.length / (frontierHeaderLength + records[0]!)
  }

  private addChunk(needed: number): void {
    const totalLength = sumBy(this.chunks, (chunk) => chunk.length)
    const length = Math.min(chunkLengthMax, Math.max(chunkLengthMin, totalLength))
    const spare = this.spareChunks.pop()
    // Reuse a chunk if possible, because fresh memory has to be zeroed page by page.
    this.lastChunk =
      spare !== undefined && spare.length >= needed
        ? spare
        : new Int32Array(Math.max(length, needed))
    this.end = 0
    this.chunks.push(this.lastChunk)
    this.lengths.push(0)
  }

  /** A copy of all records, concatenated. */
  get records(): Int32Array {
    return concatenate(this.chunks, this.lengths)
  }

  /** Returns a reader that consumes the states and recycles their chunks. */
  createReader(): FrontierReader {
    return new FrontierReader(this.chunks, this.lengths, this.spareChunks)
  }
}

/** A cursor over a frontier. Its fields describe the current state. */
export class FrontierReader implements QueuedState {
  chunk: Int32Array = new Int32Array(0)
  start = 0
  length = 0
  index = 0
  high = 0
  low = 0
  private nextOffset = 0
  private end = 0
  private readonly chunks: Int32Array[]
  private readonly lengths: number[]
  private readonly spareChunks: Int32Array[]

  constructor(chunks: Int32Array[], lengths: number[], spareChunks: Int32Array[]) {
    this.chunks = chunks
    this.lengths = lengths
    this.spareChunks = spareChunks
  }

  /** A copy of the unread records, concatenated. */
  get unreadRecords(): Int32Array {
    const { chunk, nextOffset, end, chunks, lengths } = this
    return concatenate([chunk.subarray(nextOffset), ...chunks], [end - nextOffset, ...lengths])
  }

  /** Removes and returns the last `count` records, whose vectors have the given length. */
  splitOff(count: number, length: number): Int32Array {
    const { chunks, lengths } = this
    const records = new Int32Array(count * (frontierHeaderLength + length))
    let remaining = records.length
    while (remaining > 0 && chunks.length > 0) {
      const end = lengths.pop()!
      const left = Math.max(0, end - remaining)
      remaining -= end - left
      records.set(chunks.at(-1)!.subarray(left, end), remaining)
      if (left > 0) lengths.push(left)
      else chunks.pop()
    }
    records.set(this.chunk.subarray(this.end - remaining, this.end))
    this.end -= remaining
    return records
  }

  /** Moves to the next state. Returns false if there is none. */
  advance(): boolean {
    if (this.countContiguous(1) === 0) return false
    this.seek(this.nextOffset + frontierHeaderLength)
    this.nextOffset = this.start + this.length
    return true
  }

  /**
   * Returns how many of the next states, up to `countMax`, are contiguous in `chunk`; 0 at the end.
   */
  countContiguous(countMax: number): number {
    // A chunk is empty if the state reserved in it was never committed.
    while (this.nextOffset >= this.end) {
      if (
        this.chunk.length > 0 &&
        this.chunk.length <= chunkLengthMax &&
        this.spareChunks.length < spareChunksMax
      )
        this.spareChunks.push(this.chunk)
      const chunk = this.chunks.shift()
      this.chunk = chunk ?? emptyChunk
      this.nextOffset = 0
      this.end = 0
      if (chunk === undefined) return 0
      this.end = this.lengths.shift()!
    }
    const stride = this.chunk[this.nextOffset]! + frontierHeaderLength
    return Math.min(countMax, (this.end - this.nextOffset) / stride) | 0
  }

  /** The offset of the next state's vector in `chunk`. */
  get nextStart(): number {
    return this.nextOffset + frontierHeaderLength
  }

  get stride(): number {
    return this.chunk[this.nextOffset]! + frontierHeaderLength
  }

  /** Makes the state whose vector is at `start` the current one. */
  seek(start: number): void {
    const { chunk } = this
    this.start = start
    this.length = chunk[start - frontierHeaderLength]!
    this.index = chunk[start - frontierHeaderLength + 1]!
    this.high = chunk[start - frontierHeaderLength + 2]!
    this.low = chunk[start - frontierHeaderLength + 3]!
  }

  /** Skips states without decoding them. */
  skip(count: number): void {
    this.nextOffset += count * this.stride
  }
}

function concatenate(chunks: readonly Int32Array[], lengths: readonly number[]): Int32Array {
  const all = new Int32Array(sum(lengths))
  let offset = 0
  for (const [index, chunk] of chunks.entries()) {
    all.set(chunk.subarray(0, lengths[index]!), offset)
    offset += lengths[index]!
  }
  return all
}
