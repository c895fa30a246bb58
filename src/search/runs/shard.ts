import { UsageError } from '../../simulator/kernel/errors.ts'

/** Shard `index` of `count`, one-based. */
export interface Shard {
  readonly index: number
  readonly count: number
}

/** The parallelism limit of a Kubernetes Indexed Job. */
const MAX_SHARDS = 100_000

/**
 * Parses a value such as `3/16`.
 * @throws UsageError if it is invalid.
 */
export function parseShard(text: string, where = '--shard'): Shard {
  const [index = -1, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? []
  if (index >= 1 && index <= count && count <= MAX_SHARDS) return { index, count }
  const hint =
    index === 0
      ? '; add 1 to an index that begins with 0'
      : count > MAX_SHARDS
        ? `; there may be ${MAX_SHARDS} at most`
        : ''
  throw new UsageError(
    `Expected ${where} to be index/count, from 1/16 to 16/16 for example, got '${text}'${hint}.`,
  )
}

/** Whether a shard has the item at this position, from 0, of a list that is dealt out in turn. */
export function isInShard(position: number, { index, count }: Shard): boolean {
  return position % count === index - 1
}

/** Returns the position in that list of a shard's item with this index, both from 0. */
export function getDealtPosition(index: number, shard: Shard | undefined): number {
  return shard ? index * shard.count + shard.index - 1 : index
}

/** Returns how many of `total` items a shard is dealt; all of them without a shard. */
export function countInShard(total: number, shard: Shard | undefined): number {
  return shard ? Math.floor((total + shard.count - shard.index) / shard.count) : total
}
