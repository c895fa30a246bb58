import { mix } from '../../kernel/mix.ts'

/** Up to so many situations are counted exactly; more with a standard error of one in its root. */
const kept = 4_096

/**
 * How many different situations were reached. A night of Raft has too many to write down, so only the least hashes are kept:
 * the closer these stand, the more there are (k minimum values).
 */
export class Coverage {
  private readonly least: number[] = []

  constructor(entries: readonly { readonly situations: readonly number[] }[] = []) {
    for (const { situations } of entries) this.add(situations)
  }

  /** Returns those that changed the count: they alone give the same again. */
  add(situations: readonly number[]): number[] {
    return situations.filter((situation) => this.insert(mix(situation) >>> 0))
  }

  get size(): number {
    const { least } = this
    return least.length < kept ? least.length : Math.round(((kept - 1) * 2 ** 32) / least.at(-1)!)
  }

  private insert(hash: number): boolean {
    const { least } = this
    let [low, high] = [0, least.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (least[middle]! < hash) low = middle + 1
      else high = middle
    }
    if (low === kept || least[low] === hash) return false
    least.splice(low, 0, hash)
    if (least.length > kept) least.pop()
    return true
  }
}
