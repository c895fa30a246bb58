// Checks each step of a partition's leader and followers. A broken rule shows here at once, whereas
// it takes further faults to lose a record. ISR is the set of in-sync replicas.

import { equal } from '../../../../../simulator/data/equal.ts'
import type { CheckResult } from '../../../../../simulator/properties/property.ts'
import type { Follower, Leader, Replica } from '../../broker/state.ts'
import { type Entry, getLastEpoch } from '../../log/log.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import {
  createProducerState,
  isAborted,
  lastStableOffset,
  replayProducers,
} from '../../log/producers.ts'
import type { FetchId } from '../../messages.ts'
import { createCommitProperty, getSettings } from '../commit-tracker.ts'
import { containsEntry } from '../replication.ts'

/** A replica after its previous step in the same role. */
interface Snapshot {
  highWatermark: number
  endOffset: number
  entryCount: number
  startOffset: number
  cleanOffset: number
  partitionEpoch: number
  pending: Leader['pending']
  /** By follower: the last fetch that the leader counted. */
  readonly fetches: Map<string, FetchId>
}

function checkLog(log: PartitionLog, { metadata }: Replica, before: Snapshot): CheckResult {
  const { entries, start, highWatermark, flushedOffset, endOffset } = log
  if (highWatermark < start.offset || highWatermark > endOffset || flushedOffset > endOffset)
    return 'has a watermark or a flushed offset outside its log'
  if (getLastEpoch(log) > metadata.leaderEpoch) return 'has records of a later leader epoch'
  for (let index = before.entryCount; index < entries.length; index++) {
    const entry = entries[index]!
    const previous = entries[index - 1]
    if (previous !== undefined && (previous.offset >= entry.offset || previous.epoch > entry.epoch))
      return `appended offset ${entry.offset} of epoch ${entry.epoch} after offset ${previous.offset} of epoch ${previous.epoch}`
    if (!containsEntry(log, entry))
      return `has an epoch cache that disagrees with offset ${entry.offset}`
  }
  return true
}

function checkCleaning(
  log: PartitionLog,
  committed: readonly Entry[],
  before: Snapshot,
): CheckResult {
  const { start, cleanOffset, producers } = log
  if (start.offset > before.startOffset) {
    if (start.offset > committed.length) return 'deleted uncommitted records'
    const expected = replayProducers(createProducerState(), committed.slice(0, start.offset))
    return (
      equal(start.producers.byId, expected.byId) ||
      'forgot the sequence numbers of the records that it deleted'
    )
  }
  if (cleanOffset <= before.cleanOffset) return true
  const isOpen = producers.unstable.some(
    ({ firstOffset, markerOffset }) => markerOffset === null && firstOffset < cleanOffset,
  )
  if (isOpen || cleanOffset > committed.length) return 'compacted records that are not stable'
  // An aborted record must not replace the committed value of its key.
  return (
    !log.entries.some(
      (entry) => entry.offset < cleanOffset && entry.kind === 'data' && isAborted(producers, entry),
    ) || 'retained an aborted record in compaction'
  )
}

function checkFollower(log: PartitionLog, before: Snapshot): CheckResult {
  if (log.endOffset < before.endOffset && log.highWatermark > before.highWatermark)
    return 'raised its watermark while its log diverged'
  const last = log.entries.at(-1)
  return (
    last === undefined ||
    last.epoch === getLastEpoch(log) ||
    `has epoch ${getLastEpoch(log)} in its epoch cache, but no record of it`
  )
}

/** Truncation, cleaning and crashes must not change what a replica knows about producers. */
function checkNewLeader(log: PartitionLog, committed: readonly Entry[]): CheckResult {
  const { producers, highWatermark } = log
  const expected = replayProducers(createProducerState(), [
    ...committed.slice(0, highWatermark),
    ...log.entries.filter(({ offset }) => offset >= highWatermark),
  ])
  if (!equal(producers.byId, expected.byId))
    return 'leads with sequence numbers that do not result from its log'
  const firstOpen = expected.unstable.find(({ markerOffset }) => markerOffset === null)
  return (
    firstOpen === undefined ||
    lastStableOffset(producers, highWatermark) <= firstOpen.firstOffset ||
    `leads without knowing of the open transaction at offset ${firstOpen.firstOffset}`
  )
}

function checkLeader(
  log: PartitionLog,
  { metadata }: Replica,
  role: Leader,
  before: Snapshot,
): CheckResult {
  if (log.endOffset < before.endOffset || log.highWatermark < before.highWatermark)
    return 'moved its end offset or watermark back as the leader'
  if (metadata.isr.length < metadata.minIsr) {
    if (log.highWatermark > before.highWatermark) return 'committed records below min ISR'
    // A producer id implies `acks: 'all'`.
    if (log.endOffset > before.endOffset && log.entries.at(-1)!.stamp !== null)
      return "accepted a write with acks: 'all' below min ISR"
  }
  for (const follower in role.followers) {
    const { id } = role.followers[follower]!
    const previous = before.fetches.get(follower)
    if (id === previous) continue
    before.fetches.set(follower, id)
    if (id.leaderEpoch !== metadata.leaderEpoch)
      return `counted a fetch of ${follower} from leader epoch ${id.leaderEpoch}`
    if (previous && (id.brokerEpoch - previous.brokerEpoch || id.serial - previous.serial) < 0)
      return `counted a fetch of ${follower} after a later one`
  }
  if (role.pending === before.pending) return true
  if (before.pending !== null && metadata.partitionEpoch === before.partitionEpoch)
    return 'dropped an ISR change that the controller may still grant'
  return role.pending === null || checkProposal(log, role, metadata.isr)
}

function checkProposal(log: PartitionLog, role: Leader, isr: readonly string[]): CheckResult {
  const { isr: proposed, joining } = role.pending!
  const omitted = [...isr, ...proposed].find((broker) => !role.maximalIsr.includes(broker))
  if (omitted !== undefined) return `does not wait for ${omitted} during an ISR change`
  if (joining === null) return true
  const required = Math.max(log.highWatermark, log.epochs.at(-1)!.startOffset)
  return (
    role.followers[joining.broker]!.endOffset >= required ||
    `proposed ${joining.broker} for the ISR before it reached offset ${required}`
  )
}

/**
 * Logs are well formed and flushed as configured. A leader counts only current fetches, commits
 * nothing below min ISR, and proposes only followers that have every record that may be committed.
 */
export const replicasFollowTheProtocol = createCommitProperty(
  'replicas follow the protocol',
  [],
  (tracker) => {
    const snapshots = new WeakMap<Leader | Follower, Snapshot>()
    return {
      partition(partition, node) {
        const broker = tracker.brokers.get(node.id)?.state
        const replica = broker?.replicas[partition]
        if (replica === undefined) return null
        const log = broker!.logs[partition]!
        const { role, metadata } = replica
        const { highWatermark, endOffset } = log
        const { partitionEpoch } = metadata
        const committed = tracker.committed(partition)
        let result: CheckResult = true
        let snapshot = snapshots.get(role)
        if (snapshot === undefined) {
          snapshot = {
            highWatermark,
            endOffset,
            entryCount: log.entries.length,
            startOffset: log.start.offset,
            cleanOffset: log.cleanOffset,
            partitionEpoch,
            pending: null,
            fetches: new Map(),
          }
          snapshots.set(role, snapshot)
          if (role.type === 'leader') result = checkNewLeader(log, committed)
        }
        if (log.flushedOffset < endOffset && getSettings(node).flushInterval === 0)
          result = `has not flushed offset ${log.flushedOffset}`
        if (result === true) result = checkLog(log, replica, snapshot)
        if (result === true) result = checkCleaning(log, committed, snapshot)
        if (result === true)
          result =
            role.type === 'leader'
              ? checkLeader(log, replica, role, snapshot)
              : checkFollower(log, snapshot)
        snapshot.highWatermark = highWatermark
        snapshot.endOffset = endOffset
        snapshot.entryCount = log.entries.length
        snapshot.startOffset = log.start.offset
        snapshot.cleanOffset = log.cleanOffset
        snapshot.partitionEpoch = partitionEpoch
        snapshot.pending = role.type === 'leader' ? role.pending : null
        return result === true || `${node.id}, a replica of ${partition}, ${result}`
      },
    }
  },
)
