import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'

const DIGEST_DIGITS = 16

/** Identifies a text. Browsers store these digests, so they are a format. */
export function digestText(text: string): string {
  return bytesToHex(sha256(utf8ToBytes(text))).slice(0, DIGEST_DIGITS)
}

/** Identifies starter code, even after an editor has added or removed its last line end. */
export function digestStarter(text: string): string {
  return digestText(text.trim())
}
