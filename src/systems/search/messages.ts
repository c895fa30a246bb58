import type { NodeId } from '../../simulator/node/context.ts'
import type { CategoryCount, Hit } from './inverted-index.ts'

/**
 * A request to the root for the top `k` documents and the `categories` largest categories among all
 * matches.
 */
export interface SearchRequest {
  readonly type: 'search'
  /** Echoed in the result. */
  readonly id: number
  readonly text: string
  readonly k: number
  readonly categories: number
}

/** The root's response, sent by its deadline at the latest. */
export interface SearchResult {
  readonly type: 'result'
  readonly id: number
  readonly hits: readonly Hit[]
  /** The 1-based shards that did not respond. If there are any, the result is partial. */
  readonly missing: readonly number[]
  readonly counts: readonly CategoryCount[]
  /**
   * Upper bound on how much a count may be too low, since shards report only their largest
   * categories.
   */
  readonly countError: number
}

/** A write: one replica of the document's shard counts the click. The client gets no response. */
export interface Click {
  readonly type: 'click'
  /** Unique within a run. */
  readonly id: string
  readonly document: string
}

/** A request to a leaf. */
export interface Query extends Omit<SearchRequest, 'type' | 'id'> {
  readonly type: 'query'
  readonly id: string
  /** For a tied request, the other leaf that received it. */
  readonly twin: NodeId | null
}

/** A leaf's response. */
export interface PartialResult extends Omit<SearchResult, 'type' | 'id' | 'missing'> {
  readonly type: 'partial'
  readonly id: string
  readonly shard: number
}

export type SearchMessage =
  | SearchRequest
  | SearchResult
  | Click
  | Query
  | PartialResult
  | { readonly type: 'cancel'; readonly id: string }
  /** A leaf's message to itself when a query's service time has elapsed. */
  | { readonly type: 'searched'; readonly id: string }
  /** A leaf's acknowledgement of a click. */
  | { readonly type: 'counted'; readonly id: string }
