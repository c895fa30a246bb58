import { increment, partitionPoint, sumBy } from '../../simulator/data/collections.ts'
import { isInShard, type Shard } from '../shard.ts'

/** How the runs are divided. The share of a pool that is empty goes to the others. */
const shares = {
  /** The first fault of each call of the workload. */
  calls: 12,
  /** The other faults of those calls, link by link. */
  links: 18,
  /** The rare modes of those calls. Apart, so that they neither starve nor hold up the others. */
  rare: 7,
  pairs: 7,
  /** The later calls of a site. */
  repeats: 3,
  /** The calls before the workload, and those that open and close connections. */
  startUp: 3,
  /** The later calls of a site that overlap other calls in a new way. */
  overlaps: 3,
} as const

export type Pool = keyof typeof shares

/** A group of rank 1 gives this many trials before one of rank 2 gives its first. */
const headStart = 4

interface PoolState<Trial> {
  readonly name: string
  readonly share: number
  /** The cheapest comes last. */
  entries: { readonly cost: number; readonly trial: Trial }[]
  takenCount: number
}

/** What a queue needs to continue, apart from its single faults, which are planned again. */
export interface QueueState<Trial> {
  readonly singlesTaken: number
  readonly pairs: PoolState<Trial>
  readonly postponedCount: number
  readonly groupSizes: readonly (readonly [string, number])[]
}

/**
 * Takes trials from the pools in proportion to their shares, and the cheapest of a pool first. So
 * wherever a budget ends, the likely trials have had most of it, and no pool has been starved.
 * Pairs are added as the search goes on, but do not affect the order of the single faults.
 */
export class TrialQueue<Trial> {
  private readonly pools = Object.entries(shares).map(
    ([name, share]): PoolState<Trial> => ({ name, share, entries: [], takenCount: 0 }),
  )
  private readonly pairs = this.pools.find(({ name }) => name === 'pairs')!
  private readonly singles = this.pools.filter((pool) => pool !== this.pairs)
  private groupSizes = new Map<string, number>()
  /** These follow when all pools are empty. */
  private postponed: Trial[] = []

  /** Trials of equal cost keep their order. */
  add(pool: Pool, cost: number, trial: Trial): void {
    const { entries } = this.pools.find(({ name }) => name === pool)!
    entries.splice(
      partitionPoint(entries, (entry) => entry.cost > cost),
      0,
      { cost, trial },
    )
  }

  /** The groups of a pool take turns, each in inverse proportion to its rank. */
  addToGroup(pool: Pool, group: string, rank: number, trial: Trial): void {
    const position = increment(this.groupSizes, `${pool} ${group}`) - 1
    this.add(pool, rank * (position + headStart), trial)
  }

  take(): Trial | undefined {
    // A lost reply gives the simplest report, so the pool `calls` begins.
    const getTurn = ({ name, share, takenCount }: PoolState<Trial>) =>
      (takenCount + (name === 'calls' ? 0 : 1)) / share
    let next: PoolState<Trial> | undefined
    for (const pool of this.pools)
      if (pool.entries.length > 0 && (!next || getTurn(pool) < getTurn(next))) next = pool
    if (next === undefined) return this.postponed.pop()
    next.takenCount++
    return next.entries.pop()!.trial
  }

  /** Removes the trials of the other shards. Each shard keeps a like part of every pool. */
  keepShard(shard: Shard): void {
    let position = 0
    for (const pool of this.pools)
      pool.entries = pool.entries
        .reverse()
        .filter(() => isInShard(position++, shard))
        .reverse()
  }

  /** Moves the first single faults of a new queue to its end, and returns them. */
  postpone(count: number): readonly Trial[] {
    this.postponed = this.takeSingles(count).reverse()
    // Otherwise pairs would get all runs until they had caught up.
    this.pairs.takenCount = (count * shares.pairs) / sumBy(this.singles, ({ share }) => share)
    return this.postponed
  }

  /** The number of single faults that were taken or postponed. */
  get singlesTaken(): number {
    return sumBy(this.singles, ({ takenCount }) => takenCount)
  }

  /** Whether any single fault is neither taken nor postponed. */
  get hasSingles(): boolean {
    return this.singles.some(({ entries }) => entries.length > 0)
  }

  save(): QueueState<Trial> {
    const { singlesTaken, pairs, postponed, groupSizes } = this
    return { singlesTaken, pairs, postponedCount: postponed.length, groupSizes: [...groupSizes] }
  }

  /** Advances a new queue, which has the same single faults as the saved one had at first. */
  restore({ singlesTaken, pairs, postponedCount, groupSizes }: QueueState<Trial>): void {
    this.takeSingles(singlesTaken - this.singlesTaken)
    this.postponed.splice(postponedCount)
    this.pairs.entries = [...pairs.entries]
    this.pairs.takenCount = pairs.takenCount
    this.groupSizes = new Map(groupSizes)
  }

  private takeSingles(count: number): Trial[] {
    const taken: Trial[] = []
    while (taken.length < count && this.hasSingles) taken.push(this.take()!)
    return taken
  }

  listRemaining(pool?: Pool): Trial[] {
    return this.pools
      .filter(({ name }) => name === (pool ?? name))
      .flatMap(({ entries }) => entries.map(({ trial }) => trial).reverse())
      .concat(pool === undefined ? this.postponed : [])
  }
}
