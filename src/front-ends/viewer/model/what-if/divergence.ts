import { equal } from '../../../../simulator/data/equal.ts'
import type { Timeline } from '../timeline.ts'

/** The index of the first event at which two runs differ; `null` if they are identical. */
export function findDivergence(a: Timeline, b: Timeline): number | null {
  const commonLength = Math.min(a.length, b.length)
  for (let entry = 0; entry < commonLength; entry++)
    if (
      a.times[entry] !== b.times[entry] ||
      a.entryKinds[entry] !== b.entryKinds[entry] ||
      a.entryNodes[entry] !== b.entryNodes[entry] ||
      a.entryPeers[entry] !== b.entryPeers[entry] ||
      !equal(a.detail(entry), b.detail(entry))
    )
      return entry
  return a.length === b.length ? null : commonLength
}
