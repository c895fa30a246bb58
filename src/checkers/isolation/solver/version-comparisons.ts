import type { Choice, Literal } from './choice-solver.ts'

/**
 * Creates one solver choice per pair of writers: whose versions come first. The order is the same
 * for all keys that both wrote.
 */
export class VersionComparisons {
  private readonly transactions: number
  private readonly edges: (first: number, second: number) => readonly number[]
  private readonly numbers = new Map<number, number>()
  private fresh: Choice[] = []

  /** @param edges returns the edges implied by `first` preceding `second`. */
  constructor(transactions: number, edges: (first: number, second: number) => readonly number[]) {
    this.transactions = transactions
    this.edges = edges
  }

  /** Returns the literal for "`first` precedes `second`", creating its choice on first use. */
  before(first: number, second: number): Literal {
    const [low, high] = first < second ? [first, second] : [second, first]
    const pair = low * this.transactions + high
    let number = this.numbers.get(pair)
    if (number === undefined) {
      number = this.numbers.size
      this.numbers.set(pair, number)
      this.fresh.push([this.edges(low, high), this.edges(high, low)])
    }
    return number * 2 + (first < second ? 0 : 1)
  }

  /** Returns the choices created since the previous call. */
  takeFresh(): readonly Choice[] {
    const fresh = this.fresh
    this.fresh = []
    return fresh
  }
}
