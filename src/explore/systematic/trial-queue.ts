import { increment, partitionPoint, sortBy, sumBy } from '../../simulator/data/collections.ts'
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
  /** Every kind of fault after the effect of a site's later writes. */
  writes: 4,
  /** Pairs in which a fault is repeated after the recovery from it. */
  outages: 3,
  /** Stops in the middle of a disk write. */
  tears: 4,
  /** Pairs whose first fault tears a write. */
  repairs: 2,
  /** Requests that stall after their headers. They begin late, and must then catch up. */
  stalls: 24,
  /** Pauses of a caller at each distinct write. They need no share, since they come all at once. */
  pauses: 0,
} as const

export type Pool = keyof typeof shares

const pairPools: readonly Pool[] = ['pairs', 'outages', 'repairs']

/**
 * Each tier has a budget of its own, so that its trials displace none of an earlier tier. Those after
 * the first grow with the length of a workload, and inherit no share until the first is empty.
 */
export const tiers = ['main', 'perSite', 'supplements', 'tears'] as const

export type Tier = (typeof tiers)[number]

export function getTier(pool: Pool): Tier {
  if (pool === 'stalls' || pool === 'pauses') return 'perSite'
  if (pool === 'tears' || pool === 'repairs') return 'tears'
  return pool === 'writes' || pool === 'outages' ? 'supplements' : 'main'
}

/** A group of rank 1 gives this many trials before one of rank 2 gives its first. */
const headStart = 4

interface PoolState<Trial> {
  readonly name: Pool
  readonly share: number
  /** The cheapest comes last. */
  entries: { readonly cost: number; readonly trial: Trial }[]
  takenCount: number
}

/** What a queue needs to continue, apart from its single faults, which are planned again. */
export interface QueueState<Trial> {
  readonly singlesTaken: number
  readonly pairs: readonly PoolState<Trial>[]
  readonly postponedCount: number
  readonly groupSizes: readonly (readonly [string, number])[]
}

/**
 * Takes trials from the pools in proportion to their shares, and the cheapest of a pool first. So
 * wherever a budget ends, the likely trials have had most of it, and no pool has been starved.
 * Pairs are added as the search goes on, but do not affect the order of the single faults.
 */
export class TrialQueue<Trial> {
  private readonly pools = (Object.keys(shares) as Pool[]).map(
    (name): PoolState<Trial> => ({ name, share: shares[name], entries: [], takenCount: 0 }),
  )
  private readonly pairs = this.pools.filter(({ name }) => pairPools.includes(name))
  private readonly singles = this.pools.filter(({ name }) => !pairPools.includes(name))
  private readonly main = this.pools.filter(({ name }) => getTier(name) === 'main')
  private readonly supplements = this.pools.filter((pool) => !this.main.includes(pool))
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
    const next =
      this.findDueSupplement() ?? selectNextPool(this.main) ?? selectNextPool(this.supplements)
    if (next === undefined) return this.postponed.pop()
    next.takenCount++
    return next.entries.pop()!.trial
  }

  /** Returns a queue from which the same trials can be taken. */
  copy(): TrialQueue<Trial> {
    const copy = new TrialQueue<Trial>()
    for (const [index, { entries, takenCount }] of this.pools.entries())
      Object.assign(copy.pools[index]!, { entries: [...entries], takenCount })
    copy.postponed = [...this.postponed]
    return copy
  }

  /** Only single faults set the pace, so that their order does not depend on the pairs. */
  private findDueSupplement(): PoolState<Trial> | undefined {
    const pacing = this.main.filter((pool) => this.singles.includes(pool))
    const turn = sumBy(pacing, ({ takenCount }) => takenCount) / sumBy(pacing, ({ share }) => share)
    return this.supplements.find((pool) => hasTrials(pool) && getTurn(pool) <= turn)
  }

  /** Removes the trials of the other shards, and counts them. Each keeps a like part of every pool. */
  keepShard(shard: Shard): number {
    let position = 0
    for (const pool of this.pools)
      pool.entries = pool.entries
        .reverse()
        .filter(() => isInShard(position++, shard))
        .reverse()
    return position - sumBy(this.pools, ({ entries }) => entries.length)
  }

  /** Moves the first single faults of a new queue to its end, and returns them. */
  postpone(count: number): readonly Trial[] {
    this.postponed = this.takeSingles(count).reverse()
    // Otherwise pairs would get all runs until they had caught up.
    for (const pool of this.pairs)
      pool.takenCount = (count * pool.share) / sumBy(this.singles, ({ share }) => share)
    return this.postponed
  }

  /** The number of single faults that were taken or postponed. */
  get singlesTaken(): number {
    return sumBy(this.singles, ({ takenCount }) => takenCount)
  }

  /** Whether any single fault is neither taken nor postponed. */
  get hasSingles(): boolean {
    return this.singles.some(hasTrials)
  }

  /** The first tier that has trials left. Postponed trials count as `main`, once they are due. */
  get firstTier(): Tier {
    const pools = this.pools.filter(hasTrials)
    // However small the budget is, the search goes on until the pauses have had their turn.
    if (pools.some(({ name }) => name === 'pauses')) return 'perSite'
    return tiers.find((tier) => pools.some(({ name }) => getTier(name) === tier)) ?? 'main'
  }

  save(): QueueState<Trial> {
    const { singlesTaken, pairs, postponed, groupSizes } = this
    return { singlesTaken, pairs, postponedCount: postponed.length, groupSizes: [...groupSizes] }
  }

  /**
   * Advances a new queue, which has the same single faults as the saved one had at first. Returns the
   * number of single faults that this removes.
   */
  restore({ singlesTaken, pairs, postponedCount, groupSizes }: QueueState<Trial>): number {
    const taken = this.takeSingles(singlesTaken - this.singlesTaken)
    const takenPostponed = this.postponed.splice(postponedCount)
    for (const [index, pool] of this.pairs.entries()) {
      pool.entries = [...pairs[index]!.entries]
      pool.takenCount = pairs[index]!.takenCount
    }
    this.groupSizes = new Map(groupSizes)
    return taken.length + takenPostponed.length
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

function hasTrials({ entries }: PoolState<unknown>): boolean {
  return entries.length > 0
}

/**
 * A lost reply gives the simplest report, so the pool `calls` begins. A late request gives a simpler
 * one than a stalled request, or a pause, so those pools wait for one round of the others.
 */
function getTurn({ name, share, takenCount }: PoolState<unknown>): number {
  if (name === 'stalls') return 1 + takenCount / share
  if (name === 'pauses') return 1
  return (takenCount + (name === 'calls' ? 0 : 1)) / share
}

function selectNextPool<Trial>(pools: readonly PoolState<Trial>[]): PoolState<Trial> | undefined {
  return sortBy(pools.filter(hasTrials), getTurn)[0]
}
