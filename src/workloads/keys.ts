import type { Random } from '../kernel/random.ts'
import * as is from '../options/checks.ts'

/** The key space and its access distribution. */
export interface KeyOptions {
  /**
   * The number of keys.
   * @defaultValue 2
   */
  readonly keys?: number
  /**
   * The popularity skew: key number k has weight 1 / k^skew. 0 is uniform, 1 is Zipf's law (Breslau
   * et al., "Web caching and Zipf-like distributions", 1999), and 2 is steeper.
   * @defaultValue 0
   */
  readonly skew?: 0 | 1 | 2
}

const maxWeight = 1_000_000

/** The validators of `KeyOptions`. */
export const keysShape: is.Shape<KeyOptions> = {
  keys: is.satisfying<number>(
    `a whole number from 1 to ${maxWeight}`,
    (keys) => Number.isInteger(keys) && keys >= 1 && keys <= maxWeight,
  ),
  skew: is.oneOf([0, 1, 2]),
}

/** Creates a function that picks a random key k1, k2, …, using only integer arithmetic. */
export function createKeyChooser({ keys = 2, skew = 0 }: KeyOptions): (random: Random) => string {
  /** Prefix sums of the key weights. */
  const cumulative: number[] = []
  const names: string[] = []
  let total = 0
  for (let key = 1; key <= keys; key++) {
    const divisor = skew === 0 ? 1 : skew === 1 ? key : key * key
    total += Math.max(1, Math.floor(maxWeight / divisor))
    cumulative.push(total)
    names.push(`k${key}`)
  }
  return (random) => {
    const sample = random.int(1, total)
    let low = 0
    let high = keys - 1
    while (low < high) {
      const middle = (low + high) >> 1
      if (cumulative[middle]! < sample) low = middle + 1
      else high = middle
    }
    return names[low]!
  }
}
