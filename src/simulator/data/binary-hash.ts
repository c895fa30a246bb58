import { mix } from '../kernel/mix.ts'
import { type Binary, viewBinary } from './kind.ts'

/** A 32-bit hash of the bytes, with MurmurHash3's rounds on four bytes at a time. */
export function hashBytes(value: Binary): number {
  const { byteLength } = value
  // A detached buffer has no view.
  if (byteLength === 0) return 0
  const view = viewBinary(value)
  let hash = byteLength | 0
  let offset = 0
  for (; offset + 4 <= byteLength; offset += 4) hash = addWord(hash, view.getInt32(offset, true))
  for (; offset < byteLength; offset++) hash = addWord(hash, view.getUint8(offset))
  return mix(hash)
}

function addWord(hash: number, word: number): number {
  const product = Math.imul(word, 0xcc9e2d51)
  const sum = hash ^ Math.imul((product << 15) | (product >>> 17), 0x1b873593)
  return (Math.imul((sum << 13) | (sum >>> 19), 5) + 0xe6546b64) | 0
}
