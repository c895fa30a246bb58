import { getOrCreate, groupBy } from '../../../simulator/data/collections.ts'
import type { Timeline } from './timeline.ts'

/** The lowercase description of each event, per searched run. */
const searchTextCache = new WeakMap<Timeline, readonly string[]>()

/**
 * Returns the indices of the events whose description contains all words of the query, in any
 * order. Quoted phrases match as a whole.
 * @param steps Further descriptions. A step says more than its event, such as what it sends.
 */
export function searchEntries(
  timeline: Timeline,
  query: string,
  steps: readonly { readonly entry: number; readonly text: string }[] = [],
): number[] {
  const words = [...query.toLowerCase().matchAll(/"([^"]+)"?|[^\s"]+/g)].map(
    ([word, phrase]) => phrase ?? word,
  )
  const entries = [...timeline.times.keys()]
  const lines = getOrCreate(searchTextCache, timeline, () =>
    entries.map((entry) => timeline.describe(entry).toLowerCase()),
  )
  const stepsByEntry = groupBy(steps, ({ entry }) => entry)
  return entries.filter((entry) => {
    const texts = stepsByEntry.get(entry)?.map(({ text }) => text.toLowerCase()) ?? []
    return words.every((word) => [lines[entry]!, ...texts].some((text) => text.includes(word)))
  })
}
