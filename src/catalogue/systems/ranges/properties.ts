import { createRecoveryProperty } from '../../../protocols/problems/recovery-property.ts'
import { entriesFrom, getCurrentConfiguration } from '../../../protocols/raft/log.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import { type EventuallyOptions, eventually } from '../../../simulator/properties/eventually.ts'
import { isHealthy } from '../../../simulator/properties/healthy-nodes.ts'
import { filterByKind, type Property } from '../../../simulator/properties/property.ts'
import type { RangeCommand } from './range.ts'
import { type KeySpan, spansOverlap } from './routes.ts'
import { getRange, hasGroup, listGroups, rangeStore } from './store.ts'

interface ObservedRange extends KeySpan {
  readonly id: string
  /** The store on which it was observed. */
  readonly by: NodeId
}

const formatRange = ({ id, start, end }: KeySpan & { readonly id: string }) =>
  `${id} [${start}, ${end ?? '∞'})`

/**
 * Each key belongs to one range per epoch: overlapping ranges have different versions, and a range
 * has the same bounds on every store that has it at the same version.
 */
export const eachKeyHasOneRange = alwaysWithMemory(
  'each key belongs to one range',
  rangeStore,
  () => ({
    /** By version. */
    ranges: {} as Record<number, ObservedRange[]>,
    /** By store and range, the version seen last. */
    versions: {} as Record<NodeId, Record<string, number>>,
  }),
  ({ ranges, versions }, store, { id: storeId }) => {
    const seen = (versions[storeId] ??= {})
    for (const group of listGroups(store)) {
      const { id, start, end, version } = getRange(group)
      if (version === 0 || seen[id] === version) continue
      seen[id] = version
      const others = (ranges[version] ??= [])
      const sameRange = others.find((other) => other.id === id)
      if (sameRange?.start === start && sameRange.end === end) continue
      const conflict = sameRange ?? others.find((other) => spansOverlap(other, { start, end }))
      if (conflict !== undefined)
        return `at version ${version} ${storeId} has ${formatRange({ id, start, end })}, and ${conflict.by} ${formatRange(conflict)}`
      others.push({ id, start, end, by: storeId })
    }
    return true
  },
)

/** All replicas of a range begin with the same members, so that they form one Raft group. */
export const foundingMembersAgree = alwaysWithMemory(
  'founding members agree',
  rangeStore,
  // By range: its first voters, and the store on which they were observed.
  () => ({}) as Record<string, { readonly voters: readonly NodeId[]; readonly by: NodeId }>,
  (founders, store, { id: storeId }) => {
    for (const group of listGroups(store)) {
      // A range's initial state is its snapshot at index 1.
      if (group.snapshot.lastIndex !== 1) continue
      const { voters } = group.snapshot.configuration
      const { id } = getRange(group)
      // A crashed store has not yet restored its ranges from their snapshots.
      if (id === '') continue
      const first = (founders[id] ??= { voters, by: storeId })
      if (!equal(first.voters, voters))
        return `${storeId} begins ${id} with ${voters.join(', ')}, and ${first.by} with ${first.voters.join(', ')}`
    }
    return true
  },
)

/**
 * A leader appends a joint configuration only when the splits before it are committed. Otherwise
 * the members that it removes might never apply a split, and the new range would lack a majority.
 */
export const movesWaitForSplits = alwaysWithMemory(
  'moves wait for splits',
  rangeStore,
  () => ({}),
  (_memory, store) => {
    for (const group of listGroups(store)) {
      const { role, commitIndex, configurationIndex } = group
      if (role.type !== 'leader' || configurationIndex <= Math.max(commitIndex, role.noOpIndex))
        continue
      if (getCurrentConfiguration(group).outgoing === null) continue
      for (const entry of entriesFrom(group, commitIndex + 1, configurationIndex - commitIndex))
        if (entry.type === 'command' && (entry.command as RangeCommand).type === 'split')
          return `${getRange(group).id} replaces its members while a split is uncommitted`
    }
    return true
  },
)

/**
 * Liveness: once the stores have healed, every key is in exactly one range with a serving leader.
 * `within` is the time allowed for that, in µs.
 */
export function everyKeyIsServed(options: EventuallyOptions = {}): Property {
  return eventually(
    'every key is served',
    rangeStore,
    (stores) => {
      const served = stores
        .flatMap(listGroups)
        .filter(({ role, commitIndex }) => role.type === 'leader' && commitIndex >= role.noOpIndex)
        .map(getRange)
        .filter(({ isOver: isMergedAway, merging }) => !isMergedAway && merging === null)
        .sort((a, b) => (a.start < b.start ? -1 : 1))
      let coveredUpTo: string | null = ''
      for (const { start, end } of served) {
        if (start !== coveredUpTo) break
        coveredUpTo = end
      }
      return (
        (coveredUpTo === null && served.at(-1)!.end === null) ||
        `leaders serve ${served.map(formatRange).join(', ') || 'nothing'}`
      )
    },
    options,
  )
}

/**
 * A store never forgets that a range was merged away. It has deleted the group's log and votes, and
 * must not join that group again.
 */
export const tombstonesAreKept = alwaysWithMemory(
  'tombstones are kept',
  rangeStore,
  // By store and merged range: whether the store has removed its replica.
  () => ({}) as Record<NodeId, Record<string, boolean>>,
  (memory, store, { id: storeId }) => {
    const isRemoved = (memory[storeId] ??= {})
    for (const id in isRemoved)
      if (store.over[id] === undefined) return `${storeId} forgets that ${id} was merged away`
    for (const id in store.over) {
      const isPresent = hasGroup(store, id)
      if (isPresent && isRemoved[id]) return `${storeId} has a replica of ${id} again`
      isRemoved[id] = !isPresent
    }
    return true
  },
)

/** Liveness: stores remove the ranges that they knew to be merged away when faults ended. */
export const mergedRangesAreRemoved = createRecoveryProperty(
  'merged ranges are removed',
  (nodes) => {
    const stores = filterByKind(nodes, rangeStore).filter(isHealthy)
    const tombstones = stores.map(({ state }) => Object.keys(state.over))
    return () => {
      for (const [index, { id, up, state }] of stores.entries()) {
        const left = tombstones[index]!.find((range) => hasGroup(state, range))
        if (up && left !== undefined) return `${id} still has a replica of ${left}`
      }
      return true
    }
  },
)
