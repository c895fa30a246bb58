import { createViolation, type Model } from './model.ts'

/**
 * A replicated log, of which every read is a prefix. An item may appear again, since libraries
 * retry. Consensus is a log of one item, in which an acknowledgement promises nothing.
 */
export class LogModel implements Model {
  private readonly log: { readonly item: string; readonly by: string }[] = []
  private readonly logged = new Set<string>()
  private readonly acknowledged: string[] = []
  /** For each submitted item, how many had been acknowledged by then. */
  private readonly predecessorCounts = new Map<string, number>()
  private readonly isConsensus: boolean
  /** How many items had been acknowledged at the first `checkEnd`. */
  private requiredCount: number | undefined

  constructor(isConsensus: boolean) {
    this.isConsensus = isConsensus
  }

  has(item: string): boolean {
    return this.predecessorCounts.has(item)
  }

  submit(item: string): () => void {
    this.predecessorCounts.set(item, this.acknowledged.length)
    return () => this.isConsensus || this.acknowledged.push(item)
  }

  observe(node: string, items: readonly string[]): void {
    for (const [index, item] of items.entries()) {
      const first = (this.log[index] ??= { item, by: node })
      if (first.item !== item)
        throw this.isConsensus
          ? createViolation(
              'agreement',
              `${node} decided ${item}, where ${first.by} had decided ${first.item}.`,
            )
          : createViolation(
              'state machine safety',
              `${node} applied ${item} at index ${index + 1}, where ${first.by} had applied ${first.item}.`,
            )
      if (this.logged.has(item)) continue
      const earlier = this.acknowledged.slice(0, this.predecessorCounts.get(item))
      const lost = earlier.find((one) => !this.logged.has(one))
      if (lost !== undefined)
        throw createViolation(
          'no acknowledged update is lost',
          `${node} applied ${item} without ${lost}, which was acknowledged before ${item} was submitted.`,
        )
      this.logged.add(item)
    }
  }

  checkEnd(reads: ReadonlyMap<string, readonly string[]>): Error | null {
    this.requiredCount ??= this.acknowledged.length
    for (const [node, items] of reads) {
      if (this.isConsensus && items.length === 0)
        return createViolation('every server decides', `${node} has not decided.`)
      // Followers may learn of a commit only with the next item, so the latest are not required.
      const lost = this.acknowledged
        .slice(0, this.requiredCount)
        .find((item) => !items.includes(item))
      if (lost !== undefined)
        return createViolation(
          'no acknowledged update is lost',
          `${node} has not applied ${lost}, which was acknowledged.`,
        )
    }
    return null
  }
}
