import { hmac as hmacOf } from '@noble/hashes/hmac.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { signatureText } from '../data/fingerprint.ts'
import { UsageError } from '../kernel/errors.ts'

/**
 * Computes the HMAC-SHA-256 (RFC 2104) of a value, as 64 hexadecimal digits. Strings are encoded as
 * UTF-8, and other data in a canonical form that ignores field order.
 * @throws UsageError for an empty key, or a value that is not plain data.
 */
export function hmac(key: string | Uint8Array, value: unknown): string {
  const secret = toBytes(key)
  if (secret === null || secret.length === 0)
    throw new UsageError(
      `Expected hmac(key, value) with a non-empty secret key, got ${JSON.stringify(key) ?? String(key)}.`,
    )
  const bytes =
    toBytes(value) ?? utf8ToBytes(signatureText(value, () => 'what hmac(key, value) is to sign'))
  return bytesToHex(hmacOf(sha256, secret, bytes))
}

function toBytes(value: unknown): Uint8Array | null {
  if (typeof value === 'string') return utf8ToBytes(value)
  return value instanceof Uint8Array ? value : null
}
