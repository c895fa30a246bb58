import {
  always,
  crashes,
  defineNode,
  each,
  eventuallyAlways,
  lateMessages,
  ms,
  part,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { type SearchResult, searchClient, searchCluster } from 'lightcone/search'

const searchCount = 6

// Every document matches and has its own category, so a result's size identifies its search.
const search = searchCluster({
  documents: Array.from({ length: searchCount }, (_, index) => ({
    id: `doc${index}`,
    text: 'fox',
    category: `category${index}`,
  })),
  shards: 1,
  deadline: ms(30),
})

interface App {
  /** The results of each search. The nth search asks for n hits and n categories. */
  readonly results: SearchResult[][]
}

const client = part('search', searchClient, {
  options: () => search.client,
  answered({ results }: App, result: SearchResult, _ctx, size: number) {
    results[size - 1]!.push(result)
  },
})

const app = defineNode<App, never, object, 'search'>('app', {
  initial: () => ({ results: [] }),
  parts: [client],
  boot: (_state, ctx) => ctx.after(ms(1), 'search'),
  timeout: {
    search(state, ctx) {
      const size = state.results.push([])
      client.ask(state, ctx, { type: 'search', text: 'fox', k: size, categories: size }, size)
      if (size < searchCount) ctx.after([ms(1), ms(100)], 'search')
    },
  },
})

/** A result with missing shards may have any size. */
const hasSize = ({ hits, counts, missing }: SearchResult, size: number) =>
  missing.length > 0 || (hits.length === size && counts.length === size)

export default scenario({
  title: 'A nested client repeats its searches through outages, and delivers each result once',
  nodes: { ...search.nodes, app: app() },
  faults: [
    crashes({ nodes: ['root'], every: ms(100), downFor: [ms(50), ms(400)] }),
    crashes({ nodes: ['app'], every: ms(500), downFor: [ms(1), ms(10)] }),
    lateMessages({ every: ms(30), by: [ms(10), ms(300)] }),
  ],
  healAt: seconds(1),
  until: seconds(2),
  holds: [
    search.topKOfOneIndex,
    always(
      'a search gets only its own result, once',
      app,
      each(({ results }) =>
        results.every(
          (received, index) =>
            received.length <= 1 && received.every((result) => hasSize(result, index + 1)),
        ),
      ),
    ),
    eventuallyAlways(
      'every search has a result',
      app,
      each(
        ({ results }) =>
          results.length === searchCount && results.every((received) => received.length > 0),
      ),
    ),
  ],
  reaches: [
    sometimes(
      'every search has a complete result',
      app,
      ([state]) =>
        state!.results.flat().filter(({ missing }) => missing.length === 0).length === searchCount,
    ),
  ],
})
