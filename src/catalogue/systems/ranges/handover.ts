// The invariant of splits and merges. Each key passes through a series of ranges with increasing
// versions, so a range's predecessors are the ranges with overlapping keys and lower versions. Only
// the first replica to apply an entry is checked; `raftStatesAgree` compares the others with it.

import { equal } from '../../../simulator/data/equal.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import type { CheckResult } from '../../../simulator/properties/property.ts'
import type { Range } from './range.ts'
import { contains, spansOverlap } from './routes.ts'
import { getRange, listGroups, rangeStore } from './store.ts'

interface Memory {
  /** By range: the highest index that any replica has applied, and where `states` has the result. */
  readonly newest: Record<string, { readonly applied: number; readonly position: number }>
  /** The last state of each version of each range. */
  readonly states: Range[]
  /** The ids of the ranges that a neighbour has absorbed. */
  readonly absorbed: string[]
}

const formatVersion = ({ id, version }: Range) => `${id} at version ${version}`

/** A new version has the keys of its predecessors, and their results for deduplicating retries. */
function checkSuccessor({ states }: Memory, range: Range): CheckResult {
  for (const earlier of states) {
    if (!spansOverlap(earlier, range)) continue
    if (earlier.version >= range.version)
      return `${formatVersion(range)} takes keys from ${formatVersion(earlier)}`
    for (const key of Object.keys(earlier.data))
      if (contains(range, key) && !Object.hasOwn(range.data, key))
        return `${formatVersion(range)} lacks the key '${key}' of ${formatVersion(earlier)}`
    for (const [client, { sequence }] of Object.entries(earlier.clients))
      if ((range.clients[client]?.sequence ?? 0) < sequence)
        return `${formatVersion(range)} forgets request ${sequence} of ${client}`
  }
  return true
}

/** A merge's source changes nothing, and ends if and only if its neighbour has absorbed it. */
function checkMerge(
  { newest, states, absorbed }: Memory,
  range: Range,
  before?: Range,
): CheckResult {
  const { id, merging, isOver } = range
  if (merging !== null && before?.version === range.version && !equal(before.data, range.data))
    return `${id} applies a write while it is being merged away`
  if (isOver && !absorbed.includes(id)) return `${id} ends, but no range has absorbed it`
  if (!isOver && merging === null && absorbed.includes(id))
    return `${id} serves keys that another range has absorbed`
  for (const sourceId of range.absorbed) {
    if (absorbed.includes(sourceId)) continue
    absorbed.push(sourceId)
    const source = states[newest[sourceId]?.position ?? -1]
    if (source?.merging === null) return `${id} absorbs ${sourceId}, which still serves its keys`
  }
  return true
}

function observeRange(memory: Memory, range: Range, applied: number): CheckResult {
  const { id, version, data, clients } = range
  const { newest, states } = memory
  const stray = Object.keys(data).find((key) => !contains(range, key))
  if (stray !== undefined) return `${formatVersion(range)} has the key '${stray}' of another range`
  const lastPosition = newest[id]?.position ?? -1
  const before = states[lastPosition]
  const isNewVersion = before?.version !== version
  const mergeAnswer = checkMerge(memory, range, before)
  if (mergeAnswer !== true) return mergeAnswer
  const answer = isNewVersion ? checkSuccessor(memory, range) : true
  const position = isNewVersion ? states.length : lastPosition
  newest[id] = { applied, position }
  // The entries of `data` and `clients` are replaced and never changed, so shallow copies suffice.
  states[position] = { ...range, data: { ...data }, clients: { ...clients }, born: [] }
  return answer
}

/** Splits and merges pass each key to exactly one range, with its deduplication state. */
export const rangesHandOverTheirKeys = alwaysWithMemory(
  'ranges hand over their keys',
  rangeStore,
  (): Memory => ({ newest: {}, states: [], absorbed: [] }),
  (memory, store) => {
    for (const group of listGroups(store)) {
      const range = getRange(group)
      // An empty replica, or one on a crashed store, has version 0.
      if (range.version === 0 || group.lastApplied <= (memory.newest[range.id]?.applied ?? 0))
        continue
      const answer = observeRange(memory, range, group.lastApplied)
      if (answer !== true) return answer
    }
    return true
  },
)
