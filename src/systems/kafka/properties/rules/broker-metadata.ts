import type { Answer, NodeView } from '../../../../simulator/checkers/property.ts'
import { equal } from '../../../../simulator/data/equal.ts'
import type { KafkaBroker } from '../../broker/state.ts'
import { kafkaBroker } from '../../kafka.ts'
import { applyEntry, createEmptyImage, type MetadataImage } from '../../metadata.ts'
import { createCommitProperty } from '../commit-tracker.ts'

function checkRoles({ id, state }: NodeView<KafkaBroker>): Answer {
  const { image, replicas, logs, brokerEpoch } = state
  if (brokerEpoch === null)
    return Object.keys(replicas).length === 0 || `${id} took a role before it was registered`
  for (const [partition, decided] of Object.entries(image.partitions)) {
    const replica = replicas[partition]
    if (!decided.replicas.includes(id)) {
      if (replica !== undefined || partition in logs)
        return `${id} still has ${partition}, which was moved away`
    } else if (
      replica?.metadata.leaderEpoch !== decided.leaderEpoch ||
      replica.metadata.partitionEpoch < decided.partitionEpoch ||
      (replica.role.type === 'leader') !== (decided.leader === id)
    )
      return `${id} has not taken its role for partition epoch ${decided.partitionEpoch} of ${partition}`
  }
  return true
}

/**
 * A broker's copy of the metadata results from a committed prefix of the log. The broker has the
 * roles that this copy gives it, but none before its own incarnation is registered.
 */
export const brokersFollowTheMetadata = createCommitProperty(
  'brokers follow the metadata',
  [kafkaBroker],
  ({ metadata }) => {
    // By incarnation, since a crash replaces the state: the image that the broker should have.
    const prefixes = new WeakMap<KafkaBroker, { image: MetadataImage; length: number }>()
    return {
      node(node) {
        const broker = node as NodeView<KafkaBroker>
        const { id, state } = broker
        const { metadataOffset, brokerEpoch } = state
        const prefix = prefixes.get(state) ?? { image: createEmptyImage(), length: 0 }
        if (metadataOffset === prefix.length) return null
        prefixes.set(state, prefix)
        for (const entry of metadata.slice(prefix.length, metadataOffset))
          applyEntry(prefix.image, entry)
        prefix.length = metadataOffset
        if (metadataOffset > metadata.length || !equal(state.image, prefix.image))
          return `the metadata of ${id} is not that of the first ${metadataOffset} committed entries`
        if (brokerEpoch === null) return checkRoles(broker)
        const registration = (metadata[brokerEpoch]?.value as MetadataImage | undefined)?.brokers[
          id
        ]
        return registration?.incarnation === state.incarnation
          ? checkRoles(broker)
          : `${id} uses broker epoch ${brokerEpoch}, which is not of its incarnation`
      },
    }
  },
)
