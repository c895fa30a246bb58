import { partitionPoint } from '../../../simulator/data/collections.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import * as is from '../../../simulator/options/checks.ts'

/** The key space and its access distribution. */
export interface KeyOptions {
  /**
   * The number of keys.
   * @defaultValue 2
   */
  readonly keys?: number
  /**
   * The popularity skew: key number k has weight 1 / k^skew. 0 is uniform, 1 is Zipf's law (Breslau
   * et al., "Web caching and Zipf-like distributions", 1999), and 2 is steeper. No weight
   * is less than a millionth of the first key's, so the distribution is flat beyond a million keys
   * with skew 1, and beyond a thousand with skew 2.
   * @defaultValue 0
   */
  readonly skew?: 0 | 1 | 2
}

const maxWeight = 1_000_000
/** The sum of the weights must be a safe integer. */
const uniformKeysMax = 4_294_967_296
/** With more keys, the flat part of a skewed distribution gets nearly every draw. */
const skewedKeysMax = 100_000_000

/** The validators of `KeyOptions`. */
export const keysShape: is.Shape<KeyOptions> = {
  keys: is.satisfying<number>(
    `a whole number from 1 to ${maxWeight}`,
    (keys) => Number.isInteger(keys) && keys >= 1 && keys <= maxWeight,
  ),
  skew: is.oneOf([0, 1, 2]),
}

/**
 * Creates a function that picks a random key k1, k2, …, using only integer arithmetic. It searches
 * a table for the first keys. All later keys have the same weight, so it computes those.
 * @throws UsageError if there are too many keys.
 */
export function createKeyChooser({ keys = 2, skew = 0 }: KeyOptions): (random: Random) => string {
  is.ensure(
    keys <= (skew === 0 ? uniformKeysMax : skewedKeysMax),
    `Expected keys to be at most ${uniformKeysMax} without a skew, or ${skewedKeysMax} with one, got ${keys} with skew ${skew}.`,
  )
  const tableSize = Math.min(keys, skew === 1 ? maxWeight / 2 : 1_000)
  const tailWeight = skew === 0 ? maxWeight : 1
  /** Prefix sums of the key weights. */
  const cumulative: number[] = []
  const names: string[] = []
  let tableWeight = 0
  for (let key = 1; key <= tableSize; key++) {
    const divisor = skew === 0 ? 1 : skew === 1 ? key : key * key
    tableWeight += Math.floor(maxWeight / divisor)
    cumulative.push(tableWeight)
    names.push(`k${key}`)
  }
  const total = tableWeight + (keys - tableSize) * tailWeight
  return (random) => {
    const sample = random.int(1, total)
    if (sample > tableWeight)
      return `k${tableSize + Math.ceil((sample - tableWeight) / tailWeight)}`
    return names[partitionPoint(cumulative, (weight) => weight < sample)]!
  }
}
