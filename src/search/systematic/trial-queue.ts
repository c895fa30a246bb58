import { increment, partitionPoint, sortBy, sumBy } from '../../simulator/data/collections.ts'
import { isInShard, type Shard } from '../runs/shard.ts'

/**
 * Each tier has a budget of its own, so that its trials displace none of an earlier tier. Those after
 * the first grow with the length of a workload, and inherit no share until the first is empty.
 */
export const tiers = ['main', 'perSite', 'supplements', 'tears'] as const

export type Tier = (typeof tiers)[number]

interface PoolRules {
  readonly tier: Tier
  /** Its trials in each round. The share of a pool that is empty goes to the others. */
  readonly share: number
  /**
   * The round in which its first trial is due. A lost reply gives the simplest report, so `calls`
   * begins. A late request gives a simpler one than a stall or a pause, so those wait for a round.
   * @defaultValue `1 / share`
   */
  readonly firstTurn?: number
  /** However small the budget is, the search goes on until this pool is empty. */
  readonly isRequired?: true
  readonly hasPairs?: true
}

const poolTable = {
  /** The first fault of each call of the workload. */
  calls: { tier: 'main', share: 12, firstTurn: 0 },
  /** The other faults of those calls, link by link. */
  links: { tier: 'main', share: 18 },
  /** The rare modes of those calls. Apart, so that they neither starve nor hold up the others. */
  rare: { tier: 'main', share: 7 },
  pairs: { tier: 'main', share: 7, hasPairs: true },
  /** The later calls of a site. */
  repeats: { tier: 'main', share: 3 },
  /** The calls before the workload, and those that open and close connections. */
  startUp: { tier: 'main', share: 3 },
  /** The later calls of a site that overlap other calls in a new way. */
  overlaps: { tier: 'main', share: 3 },
  /** Every kind of fault after the effect of a site's later writes. */
  writes: { tier: 'supplements', share: 4 },
  /** Pairs in which a fault is repeated after the recovery from it. */
  outages: { tier: 'supplements', share: 3, hasPairs: true },
  /** Stops in the middle of a disk write. */
  tears: { tier: 'tears', share: 4 },
  /** Pairs whose first fault tears a write. */
  repairs: { tier: 'tears', share: 2, hasPairs: true },
  /** Requests that stall after their headers. They begin late, and must then catch up. */
  stalls: { tier: 'perSite', share: 24, firstTurn: 1 },
  /** Pauses of a caller at each distinct write. They need no share, since they come all at once. */
  pauses: { tier: 'perSite', share: 0, firstTurn: 1, isRequired: true },
} satisfies Record<string, PoolRules>

export type Pool = keyof typeof poolTable

export const poolRules: Readonly<Record<Pool, PoolRules>> = poolTable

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
  private readonly pools = (Object.keys(poolRules) as Pool[]).map(
    (name): PoolState<Trial> => ({
      name,
      share: poolRules[name].share,
      entries: [],
      takenCount: 0,
    }),
  )
  private readonly pairs = this.pools.filter(({ name }) => poolRules[name].hasPairs)
  private readonly singles = this.pools.filter(({ name }) => !poolRules[name].hasPairs)
  private readonly main = this.pools.filter(({ name }) => poolRules[name].tier === 'main')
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

  /**
   * The tier of a required pool, or else the first that has trials left. Postponed trials count as
   * `main`, once they are due.
   */
  get firstTier(): Tier {
    const rules = this.pools.filter(hasTrials).map(({ name }) => poolRules[name])
    const required = rules.find(({ isRequired }) => isRequired)
    return required?.tier ?? tiers.find((tier) => rules.some((it) => it.tier === tier)) ?? 'main'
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

/** Returns the round in which a pool's next trial is due. */
function getTurn({ name, share, takenCount }: PoolState<unknown>): number {
  const { firstTurn } = poolRules[name]
  if (firstTurn === undefined) return (takenCount + 1) / share
  return share === 0 ? firstTurn : firstTurn + takenCount / share
}

function selectNextPool<Trial>(pools: readonly PoolState<Trial>[]): PoolState<Trial> | undefined {
  return sortBy(pools.filter(hasTrials), getTurn)[0]
}
