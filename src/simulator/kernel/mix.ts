// Declared as constants rather than functions, so that V8 can inline them without a check.
const imul = Math.imul

/** MurmurHash3's finalizer (Appleby): a bijection on 32-bit integers with full avalanche. */
export const mix = (word: number): number => {
  word = imul(word ^ (word >>> 16), 0x85ebca6b)
  word = imul(word ^ (word >>> 13), 0xc2b2ae35)
  return word ^ (word >>> 16)
}
