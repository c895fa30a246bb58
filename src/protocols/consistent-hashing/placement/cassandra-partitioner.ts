import { murmur3 } from './hashes/murmur3.ts'
import { encodeUtf8, utf8Bytes } from './hashes/utf8.ts'
import { Word64 } from './hashes/word64.ts'

const TOKEN_MIN = -(1n << 63n)
const TOKEN_MAX = (1n << 63n) - 1n

// Scratch space for the two halves of the 128-bit hash.
const firstHalf = new Word64()
const secondHalf = new Word64()

/**
 * Returns the token of a partition key under Cassandra's `Murmur3Partitioner`, from −2^63 to 2^63 −
 * 1.
 *
 * It is the first half of MurmurHash3 x64_128, with two quirks. First, Cassandra's
 * `MurmurHash.hash3_x64_128` sign-extends the up to 15 tail bytes, so tokens differ from the
 * reference hash when those bytes are 0x80 or higher, as in non-ASCII UTF-8. Clients must do the
 * same (gocql issue 1033). Second, the minimum token is reserved for the empty key; any other key
 * that hashes to it gets the maximum (`Murmur3Partitioner.getToken`).
 */
export function cassandraToken(key: string | Uint8Array): bigint {
  const isBytes = ArrayBuffer.isView(key)
  // `encodeUtf8` writes into the shared buffer `utf8Bytes`.
  const length = isBytes ? key.length : encodeUtf8(key)
  if (length === 0) return TOKEN_MIN
  murmur3(isBytes ? key : utf8Bytes, length, 0, firstHalf, secondHalf, 'signed')
  const token = firstHalf.toSignedBigInt()
  return token === TOKEN_MIN ? TOKEN_MAX : token
}
