// Safety properties of Kafka's replication. ISR is a partition's set of in-sync replicas, and ELR
// its eligible leader replicas (KIP-966). A check returns `true`, a violation message, or `null` if
// there was nothing to check.

import { alwaysWithMemory } from '../../../../simulator/properties/always-with-memory.ts'
import type { CheckResult, Property } from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import type { KafkaController } from '../controller/state.ts'
import { kafkaController } from '../kafka.ts'
import { type Entry, findEpochEnd, type Log, read } from '../log/log.ts'
import { type CommitTracker, createCommitProperty, formatEntry } from './commit-tracker.ts'

/** Whether a log contains an entry, or did before cleaning. Offset and epoch identify an entry. */
export function containsEntry(log: Log | undefined, { offset, epoch }: Entry): boolean {
  if (log === undefined) return false
  const end = findEpochEnd(log, epoch)
  return end?.epoch === epoch && offset < end.offset
}

/** The leader that the controller has elected, or `null` until that broker has taken the role. */
function findElectedLeader({ image, brokers }: CommitTracker, partition: string) {
  const decided = image.partitions[partition]
  if (!decided?.leader) return null
  const { replicas, logs } = brokers.get(decided.leader)!.state
  const replica = replicas[partition]
  if (replica?.role.type !== 'leader' || replica.metadata.leaderEpoch !== decided.leaderEpoch)
    return null
  return { decided, role: replica.role, log: logs[partition] }
}

/** The leader of a partition has every committed record. */
export const leaderCompleteness = createCommitProperty('leader completeness', [], (tracker) => ({
  partition(partition) {
    const last = tracker.committed(partition).at(-1)
    const leader = findElectedLeader(tracker, partition)
    if (last === undefined || leader === null) return null
    return (
      containsEntry(leader.log, last) ||
      `${leader.decided.leader} leads ${partition} in epoch ${leader.decided.leaderEpoch} without the committed ${formatEntry(last)}`
    )
  },
}))

/**
 * Every electable replica (ISR or ELR) has every committed record, unless it has crashed since it
 * registered.
 */
export const leaderCandidateCompleteness = createCommitProperty(
  'leader candidate completeness',
  [],
  (tracker) => ({
    partition(partition) {
      const last = tracker.committed(partition).at(-1)
      if (last === undefined) return null
      const { isr, elr } = tracker.image.partitions[partition]!
      for (const candidate of elr.length === 0 ? isr : [...isr, ...elr]) {
        const { brokerEpoch, logs } = tracker.brokers.get(candidate)!.state
        if (
          !containsEntry(logs[partition], last) &&
          brokerEpoch === tracker.image.brokers[candidate]?.brokerEpoch
        )
          return `${candidate} is in the ${isr.includes(candidate) ? 'ISR' : 'ELR'} of ${partition} without the committed ${formatEntry(last)}`
      }
      return true
    },
  }),
)

/** The leader's watermark waits for every replica in the controller's ISR. */
export const replicationQuorumSuperset = createCommitProperty(
  'replication quorum superset',
  [],
  (tracker) => ({
    partition(partition) {
      const leader = findElectedLeader(tracker, partition)
      if (leader === null) return null
      const { decided, role } = leader
      const omitted = decided.isr.find((broker) => !role.maximalIsr.includes(broker))
      return (
        omitted === undefined ||
        `the controller has ${omitted} in the ISR of ${partition}, but ${decided.leader} waits only for ${role.maximalIsr.join(', ')}`
      )
    },
  }),
)

/**
 * Some replica has every committed record. For a broker that is down, only flushed records count.
 */
export const noLossOfCommittedRecords = createCommitProperty(
  'no loss of committed records',
  [],
  (tracker) => ({
    partition(partition) {
      const last = tracker.committed(partition).at(-1)
      if (last === undefined) return null
      for (const broker of tracker.image.partitions[partition]!.replicas) {
        const { up, state } = tracker.brokers.get(broker)!
        const log = state.logs[partition]
        if (containsEntry(log, last) && (up || last.offset < log!.flushedOffset)) return true
      }
      return `no replica of ${partition} has the committed ${formatEntry(last)}`
    },
  }),
)

/**
 * Returns an incremental check that compares a log's entries below its watermark with the committed
 * ones.
 */
function createLogMatcher() {
  const compared = new WeakMap<Log, number>()
  return (
    log: Log,
    highWatermark: number,
    committed: readonly Entry[],
    node: string,
    name: string,
  ): CheckResult | null => {
    const from = compared.get(log) ?? 0
    if (from === highWatermark) return null
    compared.set(log, highWatermark)
    const mismatch = read(log, from, highWatermark, highWatermark).find(
      ({ offset, epoch }) => committed[offset]?.epoch !== epoch,
    )
    if (mismatch === undefined) return true
    const expected = committed[mismatch.offset]
    return `${node} has ${formatEntry(mismatch)} below its watermark of ${name}, where ${expected ? formatEntry(expected) : 'nothing'} was committed`
  }
}

/** Below their watermarks, all replicas have the same records at all times. */
export const logMatching = createCommitProperty('log matching', [], (tracker) => {
  const matches = createLogMatcher()
  return {
    partition(partition, { id }) {
      const log = tracker.brokers.get(id)?.state.logs[partition]
      return log === undefined
        ? null
        : matches(log, log.highWatermark, tracker.committed(partition), id, partition)
    },
  }
})

/** Below their watermarks, all controllers have the same metadata at all times. */
export const metadataLogMatching = createCommitProperty(
  'metadata log matching',
  [kafkaController],
  (tracker) => {
    const matches = createLogMatcher()
    return {
      node({ id, state }) {
        const { log, highWatermark } = state as KafkaController
        return matches(log, highWatermark, tracker.metadata, id, 'the metadata')
      },
    }
  },
)

/** No two controllers are active in one epoch. */
export const oneControllerAnEpoch = alwaysWithMemory(
  'one controller an epoch',
  kafkaController,
  (): Record<number, string> => ({}),
  (leaders, { role, epoch }, { id }) =>
    role.type !== 'leader' ||
    (leaders[epoch] ??= id) === id ||
    `${leaders[epoch]} and ${id} lead epoch ${epoch}`,
)

/**
 * Kafka's safety properties. They assume no unclean election, and that fewer than min ISR replicas
 * lose unflushed records at a time.
 */
export const kafkaSafety: readonly Property[] = shippedList('kafkaSafety', [
  leaderCompleteness,
  leaderCandidateCompleteness,
  replicationQuorumSuperset,
  noLossOfCommittedRecords,
  logMatching,
  metadataLogMatching,
  oneControllerAnEpoch,
])

/**
 * A follower really has the records that its leader believes it has fetched, unless the follower
 * has restarted or moved on to a later leader epoch since.
 */
export const fetchOffsetsAreTrue = createCommitProperty(
  'fetch offsets are true',
  [],
  ({ brokers }) => ({
    partition(partition, { id }) {
      const leader = brokers.get(id)?.state
      const replica = leader?.replicas[partition]
      if (leader === undefined || replica?.role.type !== 'leader') return null
      for (const [name, progress] of Object.entries(replica.role.followers)) {
        const { brokerEpoch, replicas, logs } = brokers.get(name)!.state
        const leaderEpoch = replicas[partition]?.metadata.leaderEpoch ?? Infinity
        if (brokerEpoch !== progress.id.brokerEpoch || leaderEpoch > replica.metadata.leaderEpoch)
          continue
        const [last] = read(leader.logs[partition]!, progress.endOffset - 1, progress.endOffset, 1)
        if (last !== undefined && !containsEntry(logs[partition], last))
          return `${id} counts ${formatEntry(last)} of ${partition} for ${name}, which lacks it`
      }
      return true
    },
  }),
)

/**
 * `kafkaSafety` plus `fetchOffsetsAreTrue`, which detects a replication bug before it causes an
 * incorrect commit.
 */
export const kafkaInvariants: readonly Property[] = shippedList('kafkaInvariants', [
  ...kafkaSafety,
  fetchOffsetsAreTrue,
])
