import { getOrCreate } from '../../simulator/data/collections.ts'
import type { Timeline } from './timeline.ts'

/** The lowercase description of each event, per searched run. */
const searchTextCache = new WeakMap<Timeline, readonly string[]>()

/**
 * Returns the indices of the events whose description contains all words of the query, in any
 * order. Quoted phrases match as a whole.
 */
export function searchEntries(timeline: Timeline, query: string): number[] {
  const words = [...query.toLowerCase().matchAll(/"([^"]+)"?|[^\s"]+/g)].map(
    ([word, phrase]) => phrase ?? word,
  )
  const entries = [...timeline.times.keys()]
  const lines = getOrCreate(searchTextCache, timeline, () =>
    entries.map((entry) => timeline.describe(entry).toLowerCase()),
  )
  return entries.filter((entry) => words.every((word) => lines[entry]!.includes(word)))
}
