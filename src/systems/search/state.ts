import type { Micros } from '../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../simulator/node/context.ts'
import type { Click, PartialResult, Query, SearchMessage, SearchRequest } from './messages.ts'
import type { Settings } from './options.ts'

/** A search that waits for its shards. */
export interface PendingSearch {
  readonly caller: Caller
  readonly request: SearchRequest
  readonly query: Query
  /** The start time on the monotonic clock. */
  readonly since: Micros
  /** Per shard, the leaves queried and when; `null` once it has responded. */
  readonly attempts: ({ readonly leaf: NodeId; readonly at: Micros }[] | null)[]
  outstanding: number
  readonly partials: PartialResult[]
}

/**
 * State of the root, which scatters searches and gathers their results. Only `starts` survives a
 * crash.
 */
export interface SearchRoot {
  /** Number of times the root has started; keeps query ids unique across restarts. */
  starts: number
  lastQuery: number
  /** Searches in progress, by query id. */
  readonly gatherings: Record<string, PendingSearch>
  /** Number of first requests to shards; `hedges` counts the extra ones. */
  requests: number
  hedges: number
  /** The remaining hedge budget, in millionths of a hedge. */
  credit: number
  /** The hedging delay; `null` while it does not hedge. */
  hedgeAfter: Micros | null
  /** Shard latencies since `hedgeAfter` was last computed. */
  latencies: Micros[]
  /** The highest of those latencies that a first request achieved. */
  slowestUnhedged?: Micros
  /** Consecutive slow responses per leaf. */
  readonly strikes: Record<NodeId, number>
  /** The leaves on probation, with the last shadow query sent to each. */
  readonly probation: Record<NodeId, { readonly probe: string; readonly at: Micros }>
  /** Writes waiting to be hedged. Empty unless a bug is planted. */
  readonly writes: Record<string, Click>
}

export type Timeout = 'deadline' | 'hedge' | 'hedgeWrite'
export type Ctx = Context<SearchMessage, Settings, Timeout>

/** The cost of one hedge in units of `credit`. */
export const hedgeCost = 1_000_000
