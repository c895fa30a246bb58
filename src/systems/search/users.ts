import { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import { type Arrivals, checkArrivals, poisson } from '../../node/arrivals.ts'
import { configured } from '../../node/configured.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import type { SearchDocument } from './inverted-index.ts'
import type { SearchMessage } from './messages.ts'

const animals = ['fox', 'owl', 'hare', 'deer', 'wolf', 'lynx', 'crow', 'toad', 'mole', 'wren', 'boar', 'newt']
const places = ['wood', 'field', 'river', 'hill', 'marsh', 'coast', 'heath', 'town']

/** Made-up documents, always the same: a few names of animals, some commoner than others, and a place as the category. */
export function sampleDocuments(howMany: number): SearchDocument[] {
  const random = new Random('documents')
  const skewed = (words: readonly string[]) => words[random.int(0, random.int(0, words.length - 1))]!
  return Array.from(
    { length: is.integer(undefined, 0)(howMany, 'the number of sampleDocuments') },
    (_, index) => ({
      id: `doc${index + 1}`,
      text: Array.from({ length: random.int(2, 8) }, () => skewed(animals)).join(' '),
      category: random.pick(places),
    }),
  )
}

/** Who searches, and for what. */
export interface SearchUsersOptions {
  /** `poisson(50)` unless told. */
  readonly arrivals?: Arrivals
  /** The texts, each as likely; unless told, pairs of the words of `sampleDocuments`. */
  readonly queries?: readonly string[]
  /** How many hits they want; 5 unless told. */
  readonly k?: number
  /** How many categories they want counted; none unless told. */
  readonly categories?: number
  /** Of which share of the results the best hit is opened; none unless told. */
  readonly clicks?: number
}

/** Since when each search waits. */
export interface SearchUsers {
  readonly waiting: Record<number, Micros>
}

const checked = is.settings({
  arrivals: checkArrivals(poisson(50)),
  queries: is.satisfying<readonly string[]>(
    "a list of texts, such as ['red fox']",
    (given) => Array.isArray(given) && given.length > 0 && given.every((text) => typeof text === 'string'),
    animals.slice(1).map((animal, index) => `${animals[index]} ${animal}`),
  ),
  k: is.integer(5, 0),
  categories: is.integer(0, 0),
  clicks: is.perMillion(0),
})

const users = defineNode<SearchUsers, SearchMessage, ReturnType<typeof checked>, 'arrival'>('search-users', {
  client: true,
  initial: () => ({ waiting: {} }),
  boot: (_state, ctx) => ctx.after(ctx.options.arrivals, 'arrival'),
  timeout: {
    arrival({ waiting }, ctx) {
      const { queries, k, categories } = ctx.options
      ctx.after(ctx.options.arrivals, 'arrival')
      const asked = { type: 'search', text: ctx.random.pick(queries), k, categories } as const
      const id = ctx.invoke(asked)
      waiting[id] = ctx.steadyNow
      ctx.send('root', { ...asked, id })
    },
  },
  on: {
    result({ waiting }, result, ctx) {
      const {
        id,
        hits: [best],
      } = result
      if (waiting[id] === undefined) return
      ctx.complete(id, result)
      ctx.measure('latency', ctx.steadyNow - waiting[id], 'µs')
      delete waiting[id]
      if (best !== undefined && ctx.random.chance(ctx.options.clicks))
        ctx.send('root', { type: 'click', id: `click${id}`, document: best.id })
    },
  },
})

/** People who search at their own rate, whatever became of earlier searches. It measures `latency`, and records a history. */
export const searchUsers: NodeFactory<SearchUsers, SearchUsersOptions> = configured(
  users,
  (options: SearchUsersOptions) => checked(options, 'searchUsers'),
)
