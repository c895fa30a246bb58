// Draws values from fast-check's arbitraries with lightcone's random streams. It does not import
// fast-check, which is optional for inline tests.

import { parseRunName } from '../../../search/runs/run-name.ts'
import { Random } from '../../../simulator/kernel/random.ts'
import {
  drawLongest,
  isDenseSeed,
  isLongSeed,
  longListSamples,
} from '../../../simulator/simulation/scenario/dense-runs.ts'
import { countListItems, Favourites } from './long-lists.ts'

/** A generated value, and what its arbitrary needs to shrink it. */
export interface Sample<Value> {
  readonly value: Value
  readonly context: unknown
}

/** A fast-check arbitrary. */
export interface Arbitrary<Value> {
  generate(random: unknown, biasFactor: number | undefined): Sample<Value>
  shrink(value: unknown, context: unknown): Iterable<Sample<Value>>
  canShrinkWithoutContext?(value: unknown): boolean
}

/** Also recognizes those of another copy of fast-check. */
export function isArbitrary(value: unknown): value is Arbitrary<unknown> {
  const { generate, shrink } = Object(value)
  return typeof generate === 'function' && typeof shrink === 'function'
}

/** One draw in this many prefers extreme values, as in fast-check's tenth to hundredth run. */
const biasFactor = 3

export function drawSample<Value>(arbitrary: Arbitrary<Value>, seed: string): Sample<Value> {
  const favourites = isLongSeed(seed) ? new Favourites() : undefined
  return arbitrary.generate(new SampleRandom(new Random(seed), favourites), biasFactor)
}

/**
 * Returns a client's operations for a run. All systematic runs share one list, so they get the
 * longest of several, as does a dense run. They compare only the outermost list, because their
 * saved failures repeat this draw. A long run compares all.
 * @param draw Generates a list from the seed of a sample.
 */
export function drawWorkload(
  arbitrary: Arbitrary<unknown>,
  runSeed: string,
  client: string,
  draw: (seed: string) => readonly unknown[],
): readonly unknown[] {
  const getSampleSeed = (index: number) => `${runSeed}/${client}/${index}`
  if (isLongSeed(runSeed)) {
    const counts = Array.from({ length: longListSamples }, (_, index) =>
      countListItems(drawSample(arbitrary, getSampleSeed(index)).value),
    )
    return draw(getSampleSeed(counts.indexOf(Math.max(...counts))))
  }
  const kind = parseRunName(runSeed)?.kind
  const takesLongest = kind === 'systematic' || kind === 'race' || isDenseSeed(runSeed)
  return drawLongest(takesLongest ? longListSamples : 1, (index) => draw(getSampleSeed(index)))
}

/** Has the methods of fast-check's `Random`. Saved failures depend on its draws. */
class SampleRandom {
  private readonly random: Random
  private readonly favourites: Favourites | undefined

  constructor(random: Random, favourites: Favourites | undefined) {
    this.random = random
    this.favourites = favourites
  }

  clone(): SampleRandom {
    const random = Object.assign(Object.create(Random.prototype), this.random)
    return new SampleRandom(random, this.favourites?.clone())
  }

  next(bits: number): number {
    return Number(this.nextBigInt(0n, (1n << BigInt(bits)) - 1n))
  }

  nextBoolean(): boolean {
    return this.next(1) === 1
  }

  nextInt(min = -0x8000_0000, max = 0x7fff_ffff): number {
    // fast-check selects among alternatives by an index from 0.
    const favourite = min === 0 ? this.favourites?.choose(max + 1, this.random) : undefined
    return favourite ?? Number(this.nextBigInt(BigInt(min), BigInt(max)))
  }

  nextBigInt(min: bigint, max: bigint): bigint {
    const size = max - min + 1n
    let bits = 0n
    // One word more than needed makes the bias of the remainder negligible.
    for (let rest = size << 32n; rest > 0n; rest >>= 32n)
      bits = (bits << 32n) | BigInt(this.random.word() >>> 0)
    return min + (bits % size)
  }

  nextDouble(): number {
    return this.next(53) / (Number.MAX_SAFE_INTEGER + 1)
  }

  getState(): undefined {
    return undefined
  }
}
