// The properties of `searchCluster` that compare the root and the leaves with the messages that
// they send. They read no clock, so they also hold while clocks drift.

import type { NodeId } from '../../../simulator/node/context.ts'
import {
  type ConfiguredNodeView,
  createKindProperty,
  filterByKind,
} from '../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../simulator/properties/send-property.ts'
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

/**
 * The root queries every shard, tries no leaf twice, avoids leaves on probation, pays for each
 * hedge, and cancels the requests that it no longer needs.
 */
export const queriesAreAccountedFor = createSendProperty<SearchMessage>(
  'queries are accounted for',
  [searchRoot],
  (nodes) => {
    const root = filterByKind(nodes, searchRoot)[0] as RootView
    // An upgrade may change the options.
    const getInitialCredit = () => (root.options.hedge?.burst ?? 0) * hedgeCost
    // Both describe the root's current incarnation.
    const searches = new Map<string, SentQueries>()
    /** The hedge budget that is left, recomputed from the messages. */
    let credit = getInitialCredit()

    function addQuery(leaf: NodeId, query: Query): string | null {
      const { state, options } = root
      if (state.probation[leaf]?.probe === query.id) return null
      const { queries, open } = searches.get(query.id) ?? addSearch(query.id)
      const replicas = options.leaves.find((shard) => shard.includes(leaf))!
      const untried = replicas.filter((replica) => !queries.has(replica))
      if (queries.has(leaf)) return `the root sends ${query.id} to ${leaf} twice`
      if (leaf in state.probation && untried.some((replica) => !(replica in state.probation)))
        return `the root sends ${query.id} to ${leaf}, which is on probation`
      queries.set(leaf, query)
      open.add(leaf)
      if (replicas.length - untried.length < (options.tied ? 2 : 1)) return null
      credit -= hedgeCost
      return credit >= 0 ? null : `the root hedges ${query.id} beyond its budget`
    }

    function checkState(): string | null {
      const { state, options } = root
      if (state.credit !== credit)
        return `the root counts a hedge budget of ${state.credit}, and has ${credit}`
      for (const [id, { queries, open }] of searches) {
        const search = state.gatherings[id]
        for (const [shard, replicas] of options.leaves.entries()) {
          const abandoned = replicas.find((leaf) => open.has(leaf))
          if (!search?.attempts[shard] && abandoned !== undefined)
            return `the root no longer needs ${id} from ${abandoned}, and has not cancelled it`
          const isTied = (leaf: NodeId) => queries.get(queries.get(leaf)?.twin ?? '')?.twin === leaf
          if (!replicas.some(options.tied ? isTied : (leaf) => queries.has(leaf)))
            return `the root has not sent the first requests of ${id} to shard ${shard + 1}`
        }
        if (search === undefined) searches.delete(id)
        else if (search.attempts.every((targets) => targets === null))
          return `the root keeps ${id}, although every shard has responded`
      }
      return null
    }

    function addSearch(id: string): SentQueries {
      const { hedge, shards } = root.options
      if (hedge !== null) credit = Math.min(credit + shards * hedge.budget, hedge.burst * hedgeCost)
      const search = { queries: new Map(), open: new Set<NodeId>() }
      searches.set(id, search)
      return search
    }

    return {
      onMessage({ from, message }) {
        if (message.type === 'partial') searches.get(message.id)?.open.delete(from)
        return null
      },
      onSend({ to, message }) {
        if (message.type === 'cancel') searches.get(message.id)?.open.delete(to)
        return message.type === 'query' ? (addQuery(to, message) ?? true) : null
      },
      onChange({ up }) {
        if (!up) {
          searches.clear()
          credit = getInitialCredit()
        }
        return checkState()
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
