import alea from 'seedrandom/lib/alea.js'
import { checkPick, checkSample, countIntegers, resolveOutOf } from './draw-arguments.ts'
import { UsageError } from './errors.ts'
import { mix } from './mix.ts'

/**
 * A deterministic random stream, seeded by a string label.
 *
 * The generator is seedrandom's `alea`, whose double arithmetic is identical in every JavaScript
 * engine. Each consumer has its own stream (`<seed>/node/n1`, `<seed>/disk/n1`, …), so an extra
 * draw in one does not shift the others; replay and the minimization of failures depend on this.
 * Network links, which may number a million, use counter-based streams instead (see `LinkDraws`).
 */
export class Random {
  // Alea's state, with each fraction stored as a signed 32-bit multiple of 2⁻³² to avoid doubles.
  // `oldest`, `middle` and `latest` are its last three outputs. The fields start as 0 because V8
  // never unboxes a field that started as `undefined`.
  private carry = 0
  private oldest = 0
  private middle = 0
  private latest = 0

  /**
   * @throws UsageError if the label is empty. Streams are never seeded from the clock or from
   *   entropy.
   */
  constructor(label: string) {
    if (typeof label !== 'string' || label === '')
      throw new UsageError('Expected a non-empty string to seed a random stream.')
    const { c, s0, s1, s2 } = alea(label, { state: true }).state()
    this.carry = c
    this.oldest = (s0 * 4_294_967_296) | 0
    this.middle = (s1 * 4_294_967_296) | 0
    this.latest = (s2 * 4_294_967_296) | 0
  }

  /** Returns 32 random bits as a signed integer in [−2³¹, 2³¹). This is the cheapest draw. */
  word(): number {
    // The result is below 2⁵³, so it is exact.
    const next = 2_091_639 * (this.oldest >>> 0) + this.carry
    const latest = next | 0
    this.oldest = this.middle
    this.middle = this.latest
    this.latest = latest
    // The factor is 2⁻³².
    this.carry = (next * 2.3283064365386963e-10) | 0
    return latest
  }

  /** Returns an integer in [0, 2³²). */
  bits(): number {
    return this.word() >>> 0
  }

  /** A number in [0, 1), a multiple of 2⁻³². */
  private nextFraction(): number {
    return (this.word() >>> 0) * 2.3283064365386963e-10
  }

  /**
   * Returns an integer in [min, max].
   * @throws UsageError unless both are integers and min ≤ max.
   */
  int(min: number, max: number): number {
    const span = countIntegers(min, max)
    const fraction = span <= 4_294_967_296 ? this.nextFraction() : this.nextFraction53()
    return min + Math.floor(fraction * span)
  }

  /**
   * Returns a number in [0, 1) with 53 random bits, using two draws. The constants are 2²¹ and
   * 2⁻⁵³.
   */
  private nextFraction53(): number {
    return (
      this.nextFraction() + Math.floor(this.nextFraction() * 2_097_152) * 1.1102230246251565e-16
    )
  }

  /**
   * Returns true with probability `parts / outOf`. `outOf` defaults to one million, the unit of
   * `percent`.
   * @throws UsageError if an argument is no number, or for a fraction such as 0.1 without `outOf`.
   * @example
   * random.chance(1, 10) // or random.chance(percent(10))
   */
  chance(parts: number, outOf?: number): boolean {
    return this.nextFraction() * resolveOutOf(parts, outOf) < parts
  }

  /**
   * Returns a uniformly chosen item.
   * @throws UsageError unless `items` is an array with at least one.
   */
  pick<T>(items: readonly T[]): T {
    checkPick(items)
    return items[Math.floor(this.nextFraction() * items.length)]!
  }

  /** The items in a random order, in a new array. */
  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items]
    for (let i = shuffled.length - 1; i > 0; i--) {
      const j = Math.floor(this.nextFraction() * (i + 1))
      const item = shuffled[i]!
      shuffled[i] = shuffled[j]!
      shuffled[j] = item
    }
    return shuffled
  }

  /**
   * `count` distinct items in a random order (all of them when there are fewer).
   * @throws UsageError unless `count` is 0 or more.
   */
  sample<T>(items: readonly T[], count: number): T[] {
    checkSample(items, count)
    return this.shuffle(items).slice(0, count)
  }
}

/**
 * Derives an independent draw from `bits` for each small `index`. The result is a signed 32-bit
 * integer, which V8 does not box.
 */
export const deriveDraw = (bits: number, index: number): number => mix(bits ^ drawSalt(index))

/** Returns the salt that is mixed into a draw to derive its `index`th independent variant. */
export const drawSalt = (index: number): number => Math.imul(index, 0x9e3779b1)
