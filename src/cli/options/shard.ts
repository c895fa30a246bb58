import { UsageError } from '../../kernel/errors.ts'

/** The `index`th of `count`, from 1. */
export interface Shard {
  readonly index: number
  readonly count: number
}

/** As many as an Indexed Job may run at once. */
const mostShards = 100_000

/** @throws UsageError unless it is such as `3/16`. */
export function parseShard(text: string): Shard {
  const [index = -1, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? []
  if (index >= 1 && index <= count && count <= mostShards) return { index, count }
  const hint =
    index === 0
      ? '; add 1 to an index that begins with 0'
      : count > mostShards
        ? `; there may be ${mostShards} at most`
        : ''
  throw new UsageError(
    `Expected --shard to be one of so many, from 1/16 to 16/16 for example, got '${text}'${hint}.`,
  )
}
