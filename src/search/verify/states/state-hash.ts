import { mix } from '../../../simulator/kernel/mix.ts'
import type { GrowingInts } from '../order/growing-ints.ts'
import type { Hash64 } from '../reduction/text-hash.ts'

/** A table of 64-bit hashes, by id. */
export interface Hashes {
  readonly high: GrowingInts
  readonly low: GrowingInts
}

/** Returns the high half of the 64-bit hash of a counter at index `slot` of a state vector. */
export function hashCounter(slot: number, value: number): number {
  return mix(Math.imul(slot + 1, 0x9e3779b1) + value)
}

/** Returns the high half of the hash of a message at a position in its queue. */
export function hashQueuedMessage(high: number, position: number): number {
  return mix(high + Math.imul(position, 0x9e3779b1))
}

/** Derives the low half of a hash from its high half. */
export function deriveLowHalf(high: number): number {
  return mix(high ^ 0x85ebca77)
}

/** Returns the change of a state's hash when a counter is incremented. */
export function computeIncrementDelta(slot: number, value: number): Hash64 {
  const before = hashCounter(slot, value)
  const after = hashCounter(slot, value + 1)
  return { high: (after - before) | 0, low: (deriveLowHalf(after) - deriveLowHalf(before)) | 0 }
}
