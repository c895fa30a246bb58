import { mix } from '../../../simulator/kernel/mix.ts'

/** The two 32-bit halves of a 64-bit hash. */
export interface Hash64 {
  readonly high: number
  readonly low: number
}

/**
 * Hashes a string with MurmurHash3's (Appleby) multiply–rotate rounds, in two cross-mixed lanes
 * with different constants.
 */
export function hashText64(text: string): Hash64 {
  let high = 0x2f0b4c47 ^ text.length
  let low = 0x6a09e667
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index)
    high = Math.imul(high ^ Math.imul(unit + 1, 0xcc9e2d51), 0x1b873593)
    high = ((high << 13) | (high >>> 19)) ^ low
    low = Math.imul(low ^ Math.imul(unit + 7, 0x85ebca6b), 0xc2b2ae35)
    low = ((low << 15) | (low >>> 17)) + high
  }
  high = mix(high ^ (low >>> 7))
  low = mix(low + high)
  return { high: high ^ low, low }
}
