import { equal } from '../../../../simulator/data/equal.ts'
import { formatValue } from '../../../../simulator/data/format.ts'
import type { ParentState } from '../../../../simulator/node/parts/part-kind.ts'
import {
  filterByKind,
  type NodeView,
  type WatchedNodes,
} from '../../../../simulator/properties/property.ts'
import { type KafkaConsumer, kafkaConsumer } from '../clients/consumer.ts'
import type { Member } from '../clients/member.ts'
import { kafkaProcessor } from '../clients/processor.ts'
import type { Entry } from '../log/log.ts'
import { createProducerState, isAborted, replayProducers } from '../log/producers.ts'
import { createCommitProperty, formatEntry } from './commit-tracker.ts'

const consumerKinds = [kafkaConsumer, kafkaProcessor]

/** Lists the consumers of a run, whether they are nodes or embedded in nodes as `parts`. */
export function listConsumers(
  nodes: WatchedNodes,
): Pick<NodeView<KafkaConsumer>, 'id' | 'state'>[] {
  const nested = nodes.flatMap(({ id, state }) =>
    Object.values((state as Partial<ParentState>).parts ?? {})
      // A part with a single instance stores it under the key ''.
      .map((instances) => instances?.['']?.state as Partial<KafkaConsumer> | undefined)
      .filter((part): part is KafkaConsumer => part?.readsCommitted !== undefined)
      .map((part) => ({ id, state: part })),
  )
  return [...filterByKind(nodes, kafkaConsumer), ...nested]
}

/** Consumers read only committed records. */
export const readConsistency = createCommitProperty(
  'read consistency',
  consumerKinds,
  (tracker) => ({
    node({ id, state }) {
      const { positions, lastRead } = state as Member
      const position = positions[lastRead]
      if (!position || position.epoch < 0) return null
      const committed = tracker.committed(lastRead)[position.offset - 1]
      return (
        committed?.epoch === position.epoch ||
        `${id} has read offset ${position.offset - 1} of ${lastRead} from epoch ${position.epoch}, where ${committed ? formatEntry(committed) : 'nothing'} is committed`
      )
    },
  }),
)

/**
 * No two members of a group own the same partition. An expelled consumer may not know yet, and does
 * not count as a member.
 */
export const oneOwnerForEachPartition = createCommitProperty(
  'one owner for each partition',
  consumerKinds,
  (tracker) => {
    const { owners } = tracker
    // The assignment (`claim`) of each member that was last checked.
    const claims = new Map<NodeView, unknown>()
    const isMember = ({ membership }: Member) =>
      membership !== null &&
      membership.memberId in (tracker.groups.get(membership.group)?.assignment ?? {})
    return {
      node(node) {
        const member = node.state as Member
        // Partitions are only gained by a new assignment.
        if (claims.get(node) === member.claim || !isMember(member)) return null
        claims.set(node, member.claim)
        const { group } = member.membership!
        for (const partition in member.positions) {
          const previousOwner = owners.get(`${group} ${partition}`) ?? node
          const other = previousOwner.state as Member
          if (previousOwner !== node && partition in other.positions && isMember(other))
            return `${previousOwner.id} and ${node.id} of the group ${group} both own ${partition}`
          owners.set(`${group} ${partition}`, node)
        }
        return true
      },
    }
  },
)

function getLatestValues(
  committed: readonly Entry[],
  readsCommitted: boolean,
): Map<string, unknown> {
  // Skip the holes left where an uncleanly elected leader had compacted its log.
  const entries = committed.flat()
  const producers = replayProducers(createProducerState(), entries)
  const read = entries.filter(
    (entry) => entry.key !== null && !(readsCommitted && isAborted(producers, entry)),
  )
  return new Map(read.map(({ key, value }) => [key!, value]))
}

/**
 * A consumer that has read a whole partition has the latest value of each key, regardless of
 * compaction.
 */
export const readersEndWithLatestValues = createCommitProperty(
  'readers end with the latest values',
  [],
  (tracker, nodes) => ({
    end() {
      let result: true | null = null
      for (const { id, state } of listConsumers(nodes))
        for (const [partition, position] of Object.entries(state.positions)) {
          const committed = tracker.committed(partition)
          if (state.table === null || position?.offset !== committed.length) continue
          const table = new Map(Object.entries(state.table[partition] ?? {}))
          for (const [key, value] of getLatestValues(committed, state.readsCommitted)) {
            const actual = table.get(key) ?? null
            if (!equal(actual, value))
              return `${id} has read all of ${partition} and has ${formatValue(actual)} for ${key}, whose latest value is ${formatValue(value)}`
            result = true
          }
        }
      return result
    },
  }),
)
