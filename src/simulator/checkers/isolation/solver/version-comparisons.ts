import type { Choice, Literal } from './choice-solver.ts'

/**
 * Creates one solver choice (a Boolean variable) per pair of writers: whose versions come first.
 * The order is the same for all keys that both wrote.
 */
export class VersionComparisons {
  private readonly transactions: number
  private readonly getEdges: (first: number, second: number) => readonly number[]
  private readonly choiceByPair = new Map<number, number>()
  private newChoices: Choice[] = []

  /** @param getEdges returns the edges implied by `first` preceding `second`. */
  constructor(
    transactions: number,
    getEdges: (first: number, second: number) => readonly number[],
  ) {
    this.transactions = transactions
    this.getEdges = getEdges
  }

  /** Returns the literal for "`first` precedes `second`", creating its choice on first use. */
  getPrecedenceLiteral(first: number, second: number): Literal {
    const [low, high] = first < second ? [first, second] : [second, first]
    const pair = low * this.transactions + high
    let choice = this.choiceByPair.get(pair)
    if (choice === undefined) {
      choice = this.choiceByPair.size
      this.choiceByPair.set(pair, choice)
      this.newChoices.push([this.getEdges(low, high), this.getEdges(high, low)])
    }
    return choice * 2 + (first < second ? 0 : 1)
  }

  /** Returns the choices created since the previous call. */
  takeNewChoices(): readonly Choice[] {
    const newChoices = this.newChoices
    this.newChoices = []
    return newChoices
  }
}
