import { always } from '../../checkers/always.ts'
import type { History } from '../../checkers/history.ts'
import { createHistoryProperty } from '../../checkers/history-property.ts'
import {
  type Answer,
  createMemoryProperty,
  type Property,
  undecided,
} from '../../checkers/property.ts'
import { formatTime, type Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { countCategories, type Hit, type InvertedIndex, searchIndex } from './inverted-index.ts'
import { type SearchLeaf, searchLeaf } from './leaf.ts'
import type { SearchRequest, SearchResult } from './messages.ts'
import { getShard, type Settings } from './options.ts'
import { searchRoot } from './root.ts'
import { hedgeCost } from './state.ts'

const filterSearches = (history: History) =>
  (history as History<SearchRequest, SearchResult>).filter(({ input }) => input?.type === 'search')

/** `createChecker` is called once per run; the function it returns checks one result. */
function definePerResultProperty(
  name: string,
  createChecker: () => (request: SearchRequest, result: SearchResult) => Answer,
): Property {
  return createHistoryProperty(name, (all) => {
    const check = createChecker()
    for (const { input, output } of filterSearches(all)) {
      const outcome = output === undefined || check(input, output)
      if (outcome !== true) return { verdict: 'invalid', messages: [`'${input.text}' ${outcome}`] }
    }
    return { verdict: 'valid', messages: [] }
  })
}

const formatIds = (hits: readonly Hit[]): string => hits.map(({ id }) => id).join(' ')

/** No result has a document twice. */
export const eachDocumentOnce: Property = definePerResultProperty(
  'each document once',
  () =>
    (_request, { hits }) =>
      new Set(hits.map(({ id }) => id)).size === hits.length || `finds ${formatIds(hits)}`,
)

/** No click is counted by two leaves. */
export const eachWriteAppliesOnce: Property = createMemoryProperty(
  'each write applies once',
  [searchLeaf.kind],
  {
    memory: (): Record<string, string> => ({}),
    observer:
      () =>
      (countedBy, state, { id }) => {
        const { lastClick } = state as SearchLeaf
        if (lastClick === null) return null
        countedBy[lastClick] ??= id
        return (
          countedBy[lastClick] === id ||
          `${lastClick} is counted by ${countedBy[lastClick]} and by ${id}`
        )
      },
  },
)

/**
 * Every search that starts after all faults have ended (`healAt`) gets a complete or partial result
 * within `time` µs. Allow for the root's deadline plus a round trip.
 */
export function answeredWithin(time: Micros): Property {
  is.time()(time, 'answeredWithin(time)')
  return {
    name: 'an answer by the deadline',
    type: 'eventually',
    kinds: [],
    monitor() {
      let healedAt: Micros | null = null
      let checkedCount = 0
      return {
        healed(now) {
          healedAt = now
          return null
        },
        ended({ at, history }) {
          if (healedAt === null) return undecided
          const due = filterSearches(history).filter(
            ({ invokedAt }) => invokedAt! > healedAt! && invokedAt! + time < at,
          )
          checkedCount = due.length
          const late = due.find(({ invokedAt, returnedAt = at }) => returnedAt - invokedAt! > time)
          return late === undefined
            ? null
            : `the search at ${formatTime(late.invokedAt!)} has no result after ${formatTime(time)}`
        },
        exercised: () => checkedCount,
      }
    },
  }
}

/**
 * Properties that depend on a cluster's documents and options. They ignore shards that a result
 * reports as missing.
 */
export interface SearchProperties {
  /** The hits equal those of a single index over all documents. */
  readonly topKOfOneIndex: Property
  /** No count is too high, and none too low by more than `countError`. */
  readonly countsWithinTheirError: Property
  /** The counts equal those of a single index. Summing truncated lists does not guarantee this. */
  readonly countsAreExact: Property
  /** The root sends no more hedges than its budget and one burst. */
  readonly hedgesWithinBudget: Property
}

export function createSearchProperties(
  globalIndex: InvertedIndex,
  { shards, hedge }: Settings,
): SearchProperties {
  const defineComparison = (
    name: string,
    check: (expected: readonly Hit[], request: SearchRequest, result: SearchResult) => Answer,
  ) =>
    definePerResultProperty(name, () => {
      const cache = new Map<string, Hit[]>()
      return (request, result) => {
        if (!cache.has(request.text))
          cache.set(request.text, searchIndex(globalIndex, request.text))
        const missing = new Set(result.missing)
        const all = cache.get(request.text)!
        return check(
          missing.size === 0 ? all : all.filter(({ id }) => !missing.has(getShard(id, shards) + 1)),
          request,
          result,
        )
      }
    })
  const { budget = 0, burst = 0 } = hedge ?? {}
  return {
    topKOfOneIndex: defineComparison(
      'the top k is that of one index',
      (expected, { k }, { hits }) => {
        const best = formatIds(expected.slice(0, k))
        return formatIds(hits) === best || `finds ${formatIds(hits)}, and one index ${best}`
      },
    ),
    countsWithinTheirError: defineComparison(
      'counts are within their error',
      (expected, _request, { counts, countError }) => {
        const exact = new Map(countCategories(expected))
        const wrong = counts.find(
          ([name, count]) => !(count <= exact.get(name)! && exact.get(name)! <= count + countError),
        )
        return (
          wrong === undefined ||
          `counts ${wrong[1]} (+${countError}) for ${wrong[0]}, which has ${exact.get(wrong[0]) ?? 0}`
        )
      },
    ),
    countsAreExact: defineComparison('counts are exact', (expected, { categories }, { counts }) => {
      const [reported, exact] = [counts, countCategories(expected).slice(0, categories)].map(
        (list) => list.map((pair) => pair.join(' ')).join(', '),
      )
      return reported === exact || `counts ${reported}, and one index ${exact}`
    }),
    hedgesWithinBudget: always('extra load stays within the budget', searchRoot, ([root]) => {
      const { hedges = 0, requests = 0 } = root ?? {}
      return (
        (hedges - burst) * hedgeCost <= requests * budget ||
        `${hedges} hedges for ${requests} requests`
      )
    }),
  }
}
