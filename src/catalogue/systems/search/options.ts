import { numberedIds } from '../../../protocols/problems/node-lists.ts'
import { withBug } from '../../../protocols/problems/planted-bug.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { hashText } from '../../../simulator/kernel/text-hash.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { checkDuration, type Duration } from '../../../simulator/node/duration.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type SearchBug, searchBugs } from './bugs.ts'
import type { SearchDocument } from './inverted-index.ts'
import { type Rules, rules } from './rules.ts'

/** Hedged requests: when to send a slow shard's query to another replica. */
export interface HedgeOptions {
  /**
   * A fixed delay in µs.
   * @defaultValue the `percentile` of the last 200 shard latencies
   */
  readonly after?: Micros
  /** @defaultValue 95 */
  readonly percentile?: number
  /**
   * Allowed hedges as a share of first requests, in parts per million.
   * @defaultValue `percent(10)`
   */
  readonly budget?: number
  /**
   * Maximum unused budget, in hedges.
   * @defaultValue 10
   */
  readonly burst?: number
}

/** Latency-induced probation: a slow leaf gets only shadow queries until it is fast again. */
export interface ProbationOptions {
  /** The latency in µs above which a response counts as slow. Losing to a hedge also counts. */
  readonly slowerThan: Micros
  /**
   * Consecutive slow responses that start probation.
   * @defaultValue 3
   */
  readonly strikes?: number
  /**
   * Interval between shadow queries, in µs.
   * @defaultValue 100 ms
   */
  readonly probeEvery?: Micros
}

/** Options of `searchCluster`. */
export interface SearchOptions {
  readonly documents: readonly SearchDocument[]
  /** @defaultValue 4 */
  readonly shards?: number
  /**
   * Leaves per shard.
   * @defaultValue 2
   */
  readonly replicas?: number
  /**
   * Service time of a query at a leaf.
   * @defaultValue 2 ms
   */
  readonly work?: Duration
  /**
   * After this time in µs, the root responds with partial results.
   * @defaultValue 200 ms
   */
  readonly deadline?: Micros
  /** @defaultValue off */
  readonly hedge?: HedgeOptions | null
  /**
   * Tied requests: two replicas get each query, and the first to start it cancels the other's.
   * @defaultValue false
   */
  readonly tied?: boolean
  /** @defaultValue off */
  readonly probation?: ProbationOptions | null
  /**
   * Whether document frequencies come from the whole corpus or from each shard.
   * @defaultValue 'global'
   */
  readonly scoring?: 'global' | 'local'
  /**
   * Categories that a shard reports beyond those requested.
   * @defaultValue 10
   */
  readonly spareCategories?: number
  /** A planted bug, by its name in `searchBugs`. */
  readonly bug?: SearchBug
}

const parseOptions = is.settings({
  documents: is.satisfying<readonly SearchDocument[]>(
    'a list, such as sampleDocuments(100)',
    Array.isArray,
  ),
  shards: is.nodeCount({ default: 4 }),
  replicas: is.nodeCount({ default: 2 }),
  work: checkDuration(ms(2)),
  deadline: is.time({ default: ms(200) }),
  hedge: is.nullable(
    is.settings({
      after: is.nullable(is.time()),
      percentile: is.satisfying<number>(
        'a number above 0 and below 100',
        (value) => value > 0 && value < 100,
        95,
      ),
      budget: is.perMillion({ default: 100_000 }),
      burst: is.integer({ default: 10 }),
    }),
  ),
  tied: is.boolean(false),
  probation: is.nullable(
    is.settings({
      slowerThan: is.time(),
      strikes: is.integer({ default: 3 }),
      probeEvery: is.time({ default: ms(100) }),
    }),
  ),
  scoring: is.oneOf(['global', 'local'], 'global'),
  spareCategories: is.integer({ default: 10, min: 0 }),
  bug: is.nullable(is.name()),
})

export interface Settings {
  /** The leaves of each shard. */
  readonly leaves: readonly (readonly string[])[]
  readonly rules: Rules
  readonly shards: number
  readonly replicas: number
  readonly work: Duration
  readonly deadline: number
  readonly hedge: Readonly<{
    after: number | null
    percentile: number
    budget: number
    burst: number
  }> | null
  readonly tied: boolean
  readonly probation: Readonly<{ slowerThan: number; strikes: number; probeEvery: number }> | null
  readonly scoring: 'global' | 'local'
  readonly spareCategories: number
}

/** @throws UsageError if the options are invalid. */
export function resolveSearchOptions(options: SearchOptions): Settings {
  const { documents, bug, ...settings } = parseOptions(options, 'searchCluster')
  const { shards, replicas, tied, hedge } = settings
  const needed = 1 + Number(tied) + Number(hedge !== null)
  if (replicas < needed)
    throw new UsageError(
      `Expected searchCluster.replicas to be ${needed} or more, as tied and hedged requests each need another, got ${replicas}.`,
    )
  const ids = new Set<string>()
  for (const document of documents) {
    if (
      typeof document?.id !== 'string' ||
      typeof document.text !== 'string' ||
      ids.has(document.id)
    )
      throw new UsageError(
        `Expected each of searchCluster.documents to have a text and an id of its own, such as { id: 'd1', text: 'a red fox' }, got ${formatValue(document)}.`,
      )
    ids.add(document.id)
  }
  is.nodeCount()(shards * replicas, 'shards × replicas of searchCluster()')
  const leaves: readonly (readonly NodeId[])[] = Array.from({ length: shards }, (_, shard) =>
    numberedIds(`s${shard + 1}r`, replicas),
  )
  return { ...settings, leaves, rules: withBug(rules, searchBugs, bug ?? undefined) }
}

/** A document's 0-based shard. */
export const getShard = (id: string, shards: number): number => (hashText(id) >>> 0) % shards
