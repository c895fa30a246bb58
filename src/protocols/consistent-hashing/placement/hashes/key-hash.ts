import { encodeUtf8, utf8Bytes } from './utf8.ts'
import type { Word64 } from './word64.ts'
import { xxh64 } from './xxh64.ts'

/**
 * Hashes a key or node id with XXH64 over its UTF-8 bytes. Used by every placement except ketama.
 * Different seeds (unsigned 32-bit integers) give independent hashes. The result is written to
 * `into`, which is returned.
 */
export function keyHash(key: string, seed: number, into: Word64): Word64 {
  const length = encodeUtf8(key)
  return xxh64(utf8Bytes, length, seed, into)
}
