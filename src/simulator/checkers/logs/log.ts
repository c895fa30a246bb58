import { getOrCreate } from '../../data/collections.ts'
import type { Identity } from '../isolation/transaction.ts'
import type { ObservedRecord } from './operations.ts'

/** The combined observations of one value in one log. */
interface LogValue {
  readonly id: Identity
  /** The number of sends, excluding those that definitely failed. */
  sendCount: number
  hasFailed: boolean
  /** The index of the last operation that sent it, excluding those that definitely failed. */
  senderIndex: number
  isPolled: boolean
  /** The offsets at which clients observed it. */
  readonly offsets: number[]
}

/** One log, reconstructed from the observations of all clients. */
export class Log {
  readonly name: string
  readonly values = new Map<Identity, LogValue>()
  private readonly valuesByOffset = new Map<number, LogValue>()
  private offsets: readonly number[] = []
  /** The highest offset polled, or −1. */
  highestPolled = -1

  constructor(name: string) {
    this.name = name
  }

  getValue(id: Identity): LogValue {
    return getOrCreate(this.values, id, () => ({
      id,
      sendCount: 0,
      hasFailed: false,
      senderIndex: -1,
      isPolled: false,
      offsets: [],
    }))
  }

  /** Records a value at an offset. Returns the conflicting value already there, or `null`. */
  recordAt(value: LogValue, offset: number): LogValue | null {
    const existing = this.valuesByOffset.get(offset)
    if (existing === value) return null
    if (existing !== undefined) return existing
    this.valuesByOffset.set(offset, value)
    value.offsets.push(offset)
    return null
  }

  /** Call once after all values are recorded, before `distance` and `next`. */
  sortOffsets(): void {
    this.offsets = [...this.valuesByOffset.keys()].sort((a, b) => a - b)
  }

  /**
   * Returns how many records `to` comes after `from`: 1 if they are adjacent or an offset is
   * unknown.
   */
  distance(from: ObservedRecord, to: ObservedRecord): number {
    return from.offset === null || to.offset === null
      ? 1
      : this.rank(to.offset) - this.rank(from.offset)
  }

  /** Returns the record after an offset. */
  next(offset: number): { readonly offset: number; readonly value: Identity } {
    const next = this.offsets[this.rank(offset) + 1]!
    return { offset: next, value: this.valuesByOffset.get(next)!.id }
  }

  /**
   * Returns the index among the occupied offsets. Transaction markers and compaction leave gaps.
   */
  private rank(offset: number): number {
    let low = 0
    let high = this.offsets.length - 1
    // In a log without gaps the first guess is right.
    let middle = Math.min(offset - this.offsets[0]!, high)
    while (this.offsets[middle] !== offset) {
      if (this.offsets[middle]! < offset) low = middle + 1
      else high = middle - 1
      middle = (low + high) >>> 1
    }
    return middle
  }
}
