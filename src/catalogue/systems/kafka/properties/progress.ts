import { getOrCreate, increment, sortBy } from '../../../../simulator/data/collections.ts'
import { each } from '../../../../simulator/properties/each.ts'
import { createEndOfRunProperty } from '../../../../simulator/properties/end-of-run.ts'
import { eventually } from '../../../../simulator/properties/eventually.ts'
import { createHealthCheck } from '../../../../simulator/properties/healthy-nodes.ts'
import { filterByKind } from '../../../../simulator/properties/property.ts'
import { kafkaProcessor } from '../clients/processor.ts'
import { kafkaProducer } from '../clients/producer.ts'
import { kafkaTransactionalProducer } from '../clients/transactional-producer.ts'
import { kafkaBroker } from '../kafka.ts'
import { lastStableOffset } from '../log/producers.ts'
import { listPartitions } from '../partitions.ts'
import { listConsumers } from './consumers.ts'

/** Every producer has queued all its records, and each is acknowledged or refused. */
export const everySendReturns = eventually(
  'every send returns',
  kafkaProducer,
  each(
    ({ isThrough: hasQueuedAll, unsettled: pendingCount }, { id }) =>
      (hasQueuedAll && pendingCount === 0) ||
      `${id} ${pendingCount > 0 ? `waits for ${pendingCount} records` : 'has more to send'}`,
  ),
)

/** Every transactional producer ends all its transactions or learns that it is fenced. */
export const everyTransactionEnds = eventually(
  'every transaction ends',
  kafkaTransactionalProducer,
  each(
    ({ isThrough: isFinished, begun: startedCount }, { id }) =>
      isFinished || `${id} has not got beyond transaction ${startedCount}`,
  ),
)

/**
 * At the end of the run each partition has a leader, all replicas in sync, and no open reassignment
 * or transaction.
 */
export const partitionsRecover = createEndOfRunProperty('partitions recover', (nodes) => {
  const brokers = new Map(filterByKind(nodes, kafkaBroker).map(({ id, state }) => [id, state]))
  const isHealthy = createHealthCheck(nodes)
  const [latest] = sortBy(brokers.values(), ({ metadataOffset }) => -metadataOffset)
  const partitions = Object.entries(latest?.image.partitions ?? {})
  for (const [partition, { leader, isr, replicas, reassignment }] of partitions) {
    if (leader === null) return `${partition} has no leader`
    if (reassignment !== null)
      return `${partition} is still being reassigned to ${reassignment.target.join(', ')}`
    const behind = replicas
      .filter(isHealthy)
      .find(
        (broker) => !isr.includes(broker) || brokers.get(broker)!.replicas[partition] === undefined,
      )
    if (behind !== undefined) return `${behind} is not in sync with ${partition}`
    const { producers, highWatermark, endOffset } = brokers.get(leader)!.logs[partition]!
    const stable = lastStableOffset(producers, highWatermark)
    if (stable < endOffset)
      return `${partition} ends at ${endOffset}, is committed up to ${highWatermark} and stable up to ${stable}`
  }
  return partitions.length > 0 || 'no topic was created'
})

/**
 * At the end of the run each group's members share a generation, and each subscribed partition has
 * one owner.
 */
export const groupsConverge = createEndOfRunProperty('groups converge', (nodes) => {
  const groups = new Map<string, { generation: number; owners: Map<string, number> }>()
  for (const { id, state } of [...listConsumers(nodes), ...filterByKind(nodes, kafkaProcessor)]) {
    if (state.membership === null) continue
    const { group, generation } = state.membership
    const summary = getOrCreate(groups, group, () => ({ generation, owners: new Map() }))
    if (generation !== summary.generation)
      return `${id} is in generation ${generation} of ${group}, another member in ${summary.generation}`
    for (const partition of state.topics.flatMap((topic) =>
      listPartitions(topic, state.cluster!.partitionCounts[topic]!),
    ))
      increment(summary.owners, partition, Number(partition in state.positions))
  }
  for (const [group, { owners }] of groups)
    for (const [partition, count] of owners)
      if (count !== 1) return `${partition} has ${count} owners in ${group}`
  return groups.size > 0 || 'no group has a member'
})
