import { mix } from './mix.ts'
import { hashText } from './text-hash.ts'

const imul = Math.imul

/**
 * A running 64-bit hash of a run's events. Equal digests indicate identical runs.
 *
 * It uses two 32-bit lanes with MurmurHash3's multiply-rotate rounds (Appleby), and is not
 * cryptographic.
 */
export class TraceHash {
  private high = 0x2f0b4c47
  private low = 0x6a09e667
  private count = 0

  /** Adds one event: its time in µs and three 32-bit words. */
  add(time: number, a: number, b: number, c: number): void {
    // Most runs end before 2³² µs (71 minutes). The `| 0` casts let V8 skip number type checks.
    const timeHigh = time < 4_294_967_296 ? 0 : (time / 4_294_967_296) | 0
    let high = this.high ^ imul(time | 0, 0xcc9e2d51)
    let low = this.low ^ imul((a + timeHigh) | 0, 0x1b873593)
    high = imul((high << 13) | (high >>> 19), 5) + imul(b | 0, 0x85ebca6b)
    low = imul((low << 15) | (low >>> 17), 5) + imul(c | 0, 0xc2b2ae35)
    this.high = (high ^ (low >>> 7)) | 0
    this.low = (low ^ (high >>> 9)) | 0
    this.count++
  }

  addText(text: string): void {
    const hash = hashText(text)
    this.add(text.length, hash, hash ^ 0x5bd1e995, 0)
  }

  /** Adds the 32-bit hash of a message or a state. */
  addValueHash(hash: number): void {
    this.add(0, hash, mix(hash), 1)
  }

  /** Sixteen hexadecimal digits. */
  digest(): string {
    const a = mix(this.high ^ this.count)
    const b = mix(this.low ^ a)
    return toHex(a ^ b) + toHex(b)
  }
}

/**
 * An order-independent digest of many runs: the sum of the hashes of their (key, digest) pairs.
 * Sums of disjoint sets can be combined with {@link DigestSum.merge}.
 */
export class DigestSum {
  private high = 0
  private low = 0

  add(key: string, digest: string): void {
    const mixed = new TraceHash()
    mixed.addText(key)
    mixed.addText(digest)
    this.merge(mixed.digest())
  }

  /** Adds another sum's digest. */
  merge(digest: string): void {
    this.high = (this.high + Number.parseInt(digest.slice(0, 8), 16)) | 0
    this.low = (this.low + Number.parseInt(digest.slice(8), 16)) | 0
  }

  digest(): string {
    return toHex(this.high) + toHex(this.low)
  }
}

function toHex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0')
}
