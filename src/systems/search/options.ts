import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import { hashText } from '../../kernel/text-hash.ts'
import { type Micros, ms } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import { type Duration, duration } from '../../node/duration.ts'
import * as is from '../../options/checks.ts'
import { withBug } from '../../problems/planted-bug.ts'
import { type SearchBug, searchBugs } from './bugs.ts'
import type { SearchDocument } from './inverted-index.ts'
import { rules } from './rules.ts'

/** When a shard that has not answered is asked again, at another replica. */
export interface HedgeOptions {
  /** After a fixed time, µs; unless told, after the `percentile` of the last 200 answers of shards. */
  readonly after?: Micros
  /** 95 unless told. */
  readonly percentile?: number
  /** How many hedges there may be, as a share of the first requests; `percent(10)` unless told. */
  readonly budget?: number
  /** How many hedges can be saved up; 10 unless told. */
  readonly burst?: number
}

/** When a leaf gets no more queries that anybody waits for, only copies that show whether it is quick again. */
export interface ProbationOptions {
  /** What counts as slow, µs; so does losing to a hedge. */
  readonly slowerThan: Micros
  /** How many slow answers in a row; 3 unless told. */
  readonly strikes?: number
  /** How often it gets a copy, µs; 100 ms unless told. */
  readonly probeEvery?: Micros
}

/** How a distributed search is set up. */
export interface SearchOptions {
  readonly documents: readonly SearchDocument[]
  /** 4 unless told. */
  readonly shards?: number
  /** How many leaves have each shard; 2 unless told. */
  readonly replicas?: number
  /** How long a leaf works on a query; 2 ms unless told. */
  readonly work?: Duration
  /** When the root answers with what it has, µs; 200 ms unless told. */
  readonly deadline?: Micros
  /** Off unless told. */
  readonly hedge?: HedgeOptions | null
  /** Two replicas get each query, and the first to begin it cancels the other's; off unless told. */
  readonly tied?: boolean
  /** Off unless told. */
  readonly probation?: ProbationOptions | null
  /** Whether the rarity of a word is that among all documents, as it is unless told, or within the shard. */
  readonly scoring?: 'global' | 'local'
  /** How many more categories a shard tells of than are asked for; 10 unless told. */
  readonly spareCategories?: number
  /** A planted bug, by its name in `searchBugs`. */
  readonly bug?: SearchBug
}

const checked = is.settings({
  documents: is.satisfying<readonly SearchDocument[]>('a list, such as sampleDocuments(100)', Array.isArray),
  shards: is.integer(4),
  replicas: is.integer(2),
  work: duration(ms(2)),
  deadline: is.time(ms(200)),
  hedge: is.nullable(
    is.settings({
      after: is.nullable(is.time()),
      percentile: is.satisfying<number>(
        'a number above 0 and below 100',
        (given) => given > 0 && given < 100,
        95,
      ),
      budget: is.perMillion(100_000),
      burst: is.integer(10),
    }),
  ),
  tied: is.boolean(false),
  probation: is.nullable(
    is.settings({ slowerThan: is.time(), strikes: is.integer(3), probeEvery: is.time(ms(100)) }),
  ),
  scoring: is.oneOf(['global', 'local'], 'global'),
  spareCategories: is.integer(10, 0),
  bug: is.nullable(is.name()),
})

/** @throws UsageError for options that make no sense. */
export function resolveSearchOptions(options: SearchOptions) {
  const { documents, bug, ...settings } = checked(options, 'searchCluster')
  const { shards, replicas, tied, hedge } = settings
  const needed = 1 + Number(tied) + Number(hedge !== null)
  if (replicas < needed)
    throw new UsageError(
      `Expected searchCluster.replicas to be ${needed} or more, as tied and hedged requests each need another, got ${replicas}.`,
    )
  const ids = new Set<string>()
  for (const given of documents) {
    if (typeof given?.id !== 'string' || typeof given.text !== 'string' || ids.has(given.id))
      throw new UsageError(
        `Expected each of searchCluster.documents to have a text and an id of its own, such as { id: 'd1', text: 'a red fox' }, got ${formatValue(given)}.`,
      )
    ids.add(given.id)
  }
  /** The leaves of each shard. */
  const leaves: readonly (readonly NodeId[])[] = Array.from({ length: shards }, (_, shard) =>
    Array.from({ length: replicas }, (_, replica) => `s${shard + 1}r${replica + 1}`),
  )
  return { ...settings, leaves, rules: withBug(rules, searchBugs, bug ?? undefined) }
}

export type Settings = ReturnType<typeof resolveSearchOptions>

/** The shard of a document, from 0. */
export const shardOf = (id: string, shards: number): number => (hashText(id) >>> 0) % shards
