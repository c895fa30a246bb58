// The properties of the sharded search.

import { createRecoveryProperty } from '../../../protocols/problems/recovery-property.ts'
import type { History } from '../../../simulator/checkers/history.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import * as is from '../../../simulator/options/checks.ts'
import { always } from '../../../simulator/properties/always.ts'
import { createHistoryProperty } from '../../../simulator/properties/history/history-property.ts'
import {
  type CheckResult,
  createKindProperty,
  type Property,
  undecided,
} from '../../../simulator/properties/property.ts'
import { countCategories, type Hit, type InvertedIndex, searchIndex } from './inverted-index.ts'
import { searchLeaf } from './leaf.ts'
import { getShard, type Settings } from './options.ts'
import { searchRoot } from './root.ts'
import { hedgeCost, type SearchRequest, type SearchResult } from './state.ts'

const filterSearches = (history: History) =>
  (history as History<SearchRequest, SearchResult>).filter(({ input }) => input?.type === 'search')

const filterAnsweredSince = (history: History, start: Micros) =>
  filterSearches(history).filter(
    ({ invokedAt, output }) => invokedAt! >= start && output !== undefined,
  )

/** `createChecker` is called once per run; the function it returns checks one result. */
function definePerResultProperty(
  name: string,
  createChecker: () => (request: SearchRequest, result: SearchResult) => CheckResult,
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
export const eachDocumentOnce = definePerResultProperty(
  'each document once',
  () =>
    (_request, { hits }) =>
      new Set(hits.map(({ id }) => id)).size === hits.length || `finds ${formatIds(hits)}`,
)

/** No click is counted by two leaves. */
export const eachWriteAppliesOnce = createKindProperty('each write applies once', searchLeaf, {
  memory: (): Record<string, string> => ({}),
  observer:
    () =>
    (countedBy, { lastClick }, { id }) => {
      if (lastClick === null) return null
      const first = getField(countedBy, lastClick) ?? id
      setField(countedBy, lastClick, first)
      return first === id || `${lastClick} is counted by ${first} and by ${id}`
    },
})

/**
 * Every search that starts after all faults have ended (`healAt`) gets a complete or partial result
 * within `time` µs. Allow for the root's deadline plus a round trip.
 */
export function answeredWithin(time: Micros): Property {
  is.time()(time, 'answeredWithin(time)')
  return {
    name: 'an answer by the deadline',
    type: 'eventually',
    // The node kinds whose state changes it observes: none.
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
        // The number of checks that could have failed.
        exercised: () => checkedCount,
      }
    },
  }
}

/**
 * No search that starts `recovery` µs or more after all faults have ended (`healAt`) gets a result
 * with a missing shard. It holds only if the leaves respond by the root's deadline.
 */
export function resultsAreComplete(recovery: Micros): Property {
  is.time({ min: 0 })(recovery, 'resultsAreComplete(recovery)')
  return createRecoveryProperty('results are complete', (_nodes, healedAt) => ({ history }) => {
    const searches = filterAnsweredSince(history, healedAt + recovery)
    const partial = searches.find(({ output }) => output!.missing.length > 0)
    if (partial === undefined) return searches.length > 0 || null
    return `the search at ${formatTime(partial.invokedAt!)} lacks shard ${partial.output!.missing.join(', ')}`
  })
}

/** After faults end, no shard is missing from every result. It tolerates overloaded leaves. */
export const everyShardResponds = createRecoveryProperty(
  'every shard responds',
  (_nodes, healedAt) =>
    ({ history }) => {
      const results = filterAnsweredSince(history, healedAt).map(({ output }) => output!)
      if (results.length === 0) return null
      const dropped = results[0]!.missing.find((shard) =>
        results.every(({ missing }) => missing.includes(shard)),
      )
      return dropped === undefined || `all ${results.length} results lack shard ${dropped}`
    },
)

/**
 * Properties that depend on a cluster's documents and options. They ignore shards that a result
 * reports as missing.
 */
export interface SearchProperties {
  /** The hits equal those of a single index over all documents. */
  readonly topKOfOneIndex: Property
  /**
   * No count is too high, none is too low by more than `countError`, and no omitted category is
   * larger than a reported one by more than that.
   */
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
    check: (expected: readonly Hit[], request: SearchRequest, result: SearchResult) => CheckResult,
  ) =>
    definePerResultProperty(name, () => {
      const cache = new Map<string, Hit[]>()
      return (request, result) => {
        const missing = new Set(result.missing)
        const all = getOrCreate(cache, request.text, () => searchIndex(globalIndex, request.text))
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
      (expected, { categories }, { counts, countError }) => {
        const exact = new Map(countCategories(expected))
        const wrong = counts.find(
          ([name, count]) => !(count <= exact.get(name)! && exact.get(name)! <= count + countError),
        )
        if (wrong !== undefined)
          return `counts ${wrong[1]} (+${countError}) for ${wrong[0]}, which has ${exact.get(wrong[0]) ?? 0}`
        if (categories === 0) return true
        const reported = new Map(counts)
        const cutOff = counts.length < categories ? 0 : Math.min(...reported.values())
        const omitted = [...exact].find(
          ([name, count]) => !reported.has(name) && count > cutOff + countError,
        )
        return omitted === undefined || `omits ${omitted[0]}, which has ${omitted[1]}`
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
        // A hedge is a duplicate request. Each one costs `hedgeCost`, and each request earns
        // `budget`.
        (hedges - burst) * hedgeCost <= requests * budget ||
        `${hedges} hedges for ${requests} requests`
      )
    }),
  }
}
