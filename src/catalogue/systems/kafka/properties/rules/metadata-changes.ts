// Checks each committed metadata entry against the requests that brokers have sent and the rules of
// KIP-966. ISR is a partition's set of in-sync replicas, and ELR its eligible leader replicas. The
// checker shares no decision with the controller, so that it does not share its bugs.

import { without } from '../../../../../protocols/problems/node-lists.ts'
import { equal } from '../../../../../simulator/data/equal.ts'
import type { CheckResult, NodeView } from '../../../../../simulator/properties/property.ts'
import type { KafkaBroker } from '../../broker/state.ts'
import { kafkaBroker, kafkaController } from '../../kafka.ts'
import type { Entry } from '../../log/log.ts'
import type { Messages } from '../../messages.ts'
import {
  applyEntry,
  createEmptyImage,
  type MetadataImage,
  type PartitionState,
  type Registration,
} from '../../metadata.ts'
import { getTopicSettings, type Settings } from '../../options.ts'
import {
  type CommitTracker,
  createCommitProperty,
  createMessageProperty,
  getSettings,
  type PropertyChecks,
} from '../commit-tracker.ts'

/** An entry's change to one broker's registration. */
interface BrokerChange {
  readonly broker: string
  readonly type: 'registered' | 'reregistered' | 'unfenced' | 'fenced'
}

function classifyChange(
  before: Registration | undefined,
  after: Registration,
): BrokerChange['type'] {
  if (before === undefined) return 'registered'
  if (before.brokerEpoch !== after.brokerEpoch) return 'reregistered'
  return after.isFenced ? 'fenced' : 'unfenced'
}

interface Transition {
  readonly partition: string
  readonly before: PartitionState
  readonly after: PartitionState
  readonly cause: BrokerChange | null
}

function createMetadataChecks({ metadata, brokers }: CommitTracker): PropertyChecks {
  const image = createEmptyImage()
  /** By partition and the partition epoch that they build on. */
  const proposals = new Map<string, Messages['alterPartition']>()
  /** Each broker with the broker epochs that its heartbeats have named. */
  const heartbeats = new Set<string>()
  /** By broker: the incarnation that was unfenced last. */
  const incarnations = new Map<string, number>()
  /** By partition: the brokers that a registration has removed from the ELR (`displaced.ts`). */
  const displacedByPartition = new Map<string, string[]>()

  function checkEntry(entry: Entry, settings: Settings): CheckResult {
    const delta = entry.value as MetadataImage
    let cause: BrokerChange | null = null
    for (const [broker, registration] of Object.entries(delta.brokers)) {
      cause = { broker, type: classifyChange(image.brokers[broker], registration) }
      const result = checkRegistration(cause, registration)
      if (result !== true) return result
    }
    const previous = { ...image.partitions }
    applyEntry(image, entry)
    // A broker's change may require a change of any partition.
    for (const partition in cause === null ? delta.partitions : image.partitions) {
      const before = previous[partition]
      const after = image.partitions[partition]!
      let result = checkState(after)
      if (result === true && before !== undefined)
        result = checkTransition({ partition, before, after, cause }, settings)
      if (result !== true) return `metadata entry ${entry.offset}, ${partition}: ${result}`
    }
    if (cause?.type === 'unfenced')
      incarnations.set(cause.broker, image.brokers[cause.broker]!.incarnation)
    return true
  }

  function checkRegistration({ broker, type }: BrokerChange, after: Registration): CheckResult {
    const before = image.brokers[broker]
    if (type === 'unfenced')
      return (
        heartbeats.has(`${broker} ${after.brokerEpoch}`) ||
        `${broker} was unfenced without a heartbeat of broker epoch ${after.brokerEpoch}`
      )
    if (!after.isFenced) return `${broker} was unfenced by its registration`
    if (type === 'fenced' || before === undefined) return true
    if (!before.isFenced) return `${broker} was registered again while its session was alive`
    if (before.incarnation === after.incarnation)
      return `one incarnation of ${broker} was registered twice in a row`
    return after.brokerEpoch > before.brokerEpoch || `the broker epoch of ${broker} went back`
  }

  function isFenced(broker: string): boolean {
    return image.brokers[broker]?.isFenced ?? true
  }

  function checkState({ leader, isr, elr, replicas }: PartitionState): CheckResult {
    const unfit = isr.find((broker) => isFenced(broker) || !replicas.includes(broker))
    if (unfit !== undefined) return `${unfit} is in the ISR, but is fenced or has no replica`
    if (leader !== null) return isr.includes(leader) || `the leader ${leader} is not in the ISR`
    const idle = [...isr, ...elr].find((broker) => !isFenced(broker))
    return idle === undefined || `there is no leader, although ${idle} could lead`
  }

  function checkTransition(transition: Transition, settings: Settings): CheckResult {
    const { partition, before, after, cause } = transition
    if (after !== before && after.partitionEpoch !== before.partitionEpoch + 1)
      return 'the partition epoch did not increase by one'
    const losesReplica = before.replicas.some((broker) => !after.replicas.includes(broker))
    const needsNewEpoch = after.leader !== before.leader || losesReplica
    if (after.leaderEpoch < before.leaderEpoch + (needsNewEpoch ? 1 : 0))
      return 'the leader epoch did not increase'
    if (losesReplica && after.isr.length < after.minIsr)
      return 'a reassignment ended with too few replicas in sync'
    const proposal =
      cause === null ? proposals.get(`${partition} ${before.partitionEpoch}`) : undefined
    for (const broker of before.isr) {
      if (after.isr.includes(broker) || isFenced(broker) || !after.replicas.includes(broker))
        continue
      if (proposal?.isr.includes(broker) ?? true)
        return `${broker} left the ISR without a request for this partition epoch`
    }
    const elected = after.isr.some((broker) => before.isr.includes(broker)) ? null : after.leader
    for (const broker of after.isr) {
      if (before.isr.includes(broker) || broker === elected) continue
      const joining = proposal?.joining
      if (joining?.broker !== broker || joining.brokerEpoch !== image.brokers[broker]!.brokerEpoch)
        return `${broker} joined the ISR without a request for this partition epoch and broker epoch`
    }
    const { uncleanLeaderElection } = getTopicSettings(settings, partition)
    return checkEligibility(transition, elected, uncleanLeaderElection)
  }

  /** `elected` is a new leader from outside the ISR. */
  function checkEligibility(
    { partition, before, after, cause }: Transition,
    elected: string | null,
    allowsUncleanElection: boolean,
  ): CheckResult {
    let candidates = [...before.isr, ...before.elr]
    let displaced = displacedByPartition.get(partition) ?? []
    if (cause?.type === 'reregistered' && before.elr.includes(cause.broker)) {
      candidates = without(candidates, cause.broker)
      displaced = [...displaced, cause.broker]
    } else if (cause?.type === 'unfenced' && displaced.includes(cause.broker)) {
      const { broker } = cause
      displaced = without(displaced, broker)
      if (incarnations.get(broker) === image.brokers[broker]!.incarnation) candidates.push(broker)
    }
    const isUnclean = elected !== null && !candidates.includes(elected)
    if (isUnclean && !allowsUncleanElection) {
      const [better] = [...candidates, ...displaced]
      if (better !== undefined) return `${elected} was elected, although ${better} may have more`
      if (elected !== before.lastKnownLeader) return `${elected} is not the last known leader`
    }
    const isEligible = (broker: string) =>
      !isUnclean &&
      after.isr.length < after.minIsr &&
      after.replicas.includes(broker) &&
      !after.isr.includes(broker)
    displacedByPartition.set(partition, displaced.filter(isEligible))
    const expected = candidates.filter(isEligible).sort().join(', ')
    const actual = [...after.elr].sort().join(', ')
    return actual === expected || `the ELR is [${actual}] instead of [${expected}]`
  }

  let checkedCount = 0
  return {
    node(node) {
      let result: CheckResult | null = null
      while (checkedCount < metadata.length && typeof result !== 'string')
        result = checkEntry(metadata[checkedCount++]!, getSettings(node))
      return result
    },
    send(message, { id }) {
      if (!brokers.has(id)) return null
      if (message.type === 'alterPartition')
        proposals.set(`${message.partition} ${message.partitionEpoch}`, message)
      else if (message.type === 'brokerHeartbeat') heartbeats.add(`${id} ${message.brokerEpoch}`)
      return null
    },
  }
}

/**
 * Epochs increase, the ISR changes only by fencing or at its leader's current request, and only
 * replicas that have every committed record are eligible to lead.
 */
export const metadataChangesAreLegal = createMessageProperty(
  'metadata changes are legal',
  [kafkaController],
  createMetadataChecks,
)

function checkRoles({ id, state }: NodeView<KafkaBroker>): CheckResult {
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
