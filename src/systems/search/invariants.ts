// The properties of `searchCluster` that compare the root and the leaves with the messages that
// they send. They read no clock, so they also hold while clocks drift.

import {
  type ConfiguredNodeView,
  createKindProperty,
  filterByKind,
} from '../../simulator/checkers/property.ts'
import { createSendProperty } from '../../simulator/checkers/send-property.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { searchLeaf } from './leaf.ts'
import type { Settings } from './options.ts'
import { searchRoot } from './root.ts'
import { hedgeCost, type Query, type SearchMessage, type SearchRoot } from './state.ts'

type RootView = ConfiguredNodeView<SearchRoot, Settings>

/** What the root has sent for one search. */
interface SentQueries {
  readonly queries: Map<NodeId, Query>
  /** The leaves that have neither responded nor been sent a cancellation. */
  readonly open: Set<NodeId>
}

/** Checks the messages of one incarnation of the root. Methods return a violation, or `null`. */
class RootAccount {
  private readonly searches = new Map<string, SentQueries>()
  /** The hedge budget that is left, recomputed from the messages. */
  private credit: number
  private readonly root: RootView

  constructor(root: RootView) {
    this.root = root
    this.credit = (root.options.hedge?.burst ?? 0) * hedgeCost
  }

  addQuery(leaf: NodeId, query: Query): string | null {
    const { state, options } = this.root
    if (state.probation[leaf]?.probe === query.id) return null
    const { queries, open } = this.searches.get(query.id) ?? this.addSearch(query.id)
    const replicas = options.leaves.find((shard) => shard.includes(leaf))!
    const untried = replicas.filter((replica) => !queries.has(replica))
    if (queries.has(leaf)) return `the root sends ${query.id} to ${leaf} twice`
    if (leaf in state.probation && untried.some((replica) => !(replica in state.probation)))
      return `the root sends ${query.id} to ${leaf}, which is on probation`
    queries.set(leaf, query)
    open.add(leaf)
    if (replicas.length - untried.length < (options.tied ? 2 : 1)) return null
    this.credit -= hedgeCost
    return this.credit >= 0 ? null : `the root hedges ${query.id} beyond its budget`
  }

  close(leaf: NodeId, id: string): void {
    this.searches.get(id)?.open.delete(leaf)
  }

  checkState(): string | null {
    const { state, options } = this.root
    if (state.credit !== this.credit)
      return `the root counts a hedge budget of ${state.credit}, and has ${this.credit}`
    for (const [id, { queries, open }] of this.searches) {
      const search = state.gatherings[id]
      for (const [shard, replicas] of options.leaves.entries()) {
        const abandoned = replicas.find((leaf) => open.has(leaf))
        if (!search?.attempts[shard] && abandoned !== undefined)
          return `the root no longer needs ${id} from ${abandoned}, and has not cancelled it`
        const isTied = (leaf: NodeId) => queries.get(queries.get(leaf)?.twin ?? '')?.twin === leaf
        if (!replicas.some(options.tied ? isTied : (leaf) => queries.has(leaf)))
          return `the root has not sent the first requests of ${id} to shard ${shard + 1}`
      }
      if (search === undefined) this.searches.delete(id)
      else if (search.attempts.every((targets) => targets === null))
        return `the root keeps ${id}, although every shard has responded`
    }
    return null
  }

  private addSearch(id: string): SentQueries {
    const { hedge, shards } = this.root.options
    if (hedge !== null)
      this.credit = Math.min(this.credit + shards * hedge.budget, hedge.burst * hedgeCost)
    const search = { queries: new Map(), open: new Set<NodeId>() }
    this.searches.set(id, search)
    return search
  }
}

/**
 * The root queries every shard, tries no leaf twice, avoids leaves on probation, pays for each
 * hedge, and cancels the requests that it no longer needs.
 */
export const queriesAreAccountedFor = createSendProperty<SearchMessage>(
  'queries are accounted for',
  [searchRoot],
  (nodes) => {
    const root = filterByKind(nodes, searchRoot)[0] as RootView
    let account = new RootAccount(root)
    return {
      onMessage({ from, message }) {
        if (message.type === 'partial') account.close(from, message.id)
        return null
      },
      onSend({ to, message }) {
        if (message.type === 'cancel') account.close(to, message.id)
        return message.type === 'query' ? (account.addQuery(to, message) ?? true) : null
      },
      onChange({ up }) {
        if (!up) account = new RootAccount(root)
        return account.checkState()
      },
    }
  },
)

/** A leaf is never idle while a query waits, and every waiting query is in its queue. */
export const leavesKeepWorking = createKindProperty('leaves keep working', searchLeaf, {
  observer:
    () =>
    (_memory, { running, queue, waiting }, { id }) => {
      const queued = new Set(running === null ? [] : queue)
      const stuck = Object.keys(waiting).find((query) => !queued.has(query))
      return stuck === undefined || `${id} will not start ${stuck}`
    },
})
