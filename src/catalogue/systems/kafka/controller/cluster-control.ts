// The active controller's decisions about brokers and partitions. Each one is appended to the
// metadata log. ISR is a partition's set of in-sync replicas, and ELR its eligible leader replicas
// (KIP-966). A broker is "displaced" if a new registration removed it from an ELR but no heartbeat
// has yet confirmed that it really restarted.

import { without } from '../../../../protocols/problems/node-lists.ts'
import { equal } from '../../../../simulator/data/equal.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import * as is from '../../../../simulator/options/checks.ts'
import type { Messages } from '../messages.ts'
import {
  isEligible,
  isUnfenced,
  type MetadataImage,
  type PartitionState,
  type Registration,
} from '../metadata.ts'
import { getTopicSettings } from '../options.ts'
import { getPartitionIndex, getTopicName, listPartitions } from '../partitions.ts'
import { findDisplaced } from './displaced.ts'
import {
  applyPartitionChange,
  type PartitionChange,
  startReassignment,
} from './partition-change.ts'
import { appendMetadata, replyOnceCommitted } from './replication.ts'
import {
  type ActiveController,
  type Ctx,
  type Handlers,
  ifActive,
  type KafkaController,
} from './state.ts'

function decidePartitionState(
  { log }: KafkaController,
  { image }: ActiveController,
  partition: string,
  before: PartitionState,
  requested: PartitionChange,
  ctx: Ctx,
): PartitionState {
  const { hasEligibleLeaders, awaitsDisplaced } = ctx.options.rules
  const after = applyPartitionChange(before, requested, {
    isUnfenced: (broker) => isUnfenced(image, broker),
    hasEligibleLeaders,
    hasDisplaced() {
      const displacedNow = before.elr.filter((broker) => requested.elr?.includes(broker) === false)
      const displaced = [...findDisplaced(log, partition).keys(), ...displacedNow]
      return awaitsDisplaced && displaced.some((broker) => !isUnfenced(image, broker))
    },
    uncleanLeaderElection: getTopicSettings(ctx.options, partition).uncleanLeaderElection,
  })
  const { leader } = after
  if (leader !== null && leader !== before.leader) {
    if (before.isr.includes(leader)) ctx.note('a replica in sync is elected')
    else
      ctx.note(
        (requested.elr ?? before.elr).includes(leader)
          ? 'an eligible leader replica is elected'
          : 'an election is unclean',
      )
  }
  if (after.isr.length !== before.isr.length)
    ctx.note(after.isr.length < before.isr.length ? 'an ISR shrinks' : 'an ISR grows')
  if ((requested.reassignment ?? before.reassignment) !== null && after.reassignment === null)
    ctx.note('a reassignment ends')
  return after
}

function changePartition(
  state: KafkaController,
  active: ActiveController,
  partition: string,
  requested: PartitionChange,
  ctx: Ctx,
): void {
  const after = decidePartitionState(
    state,
    active,
    partition,
    active.image.partitions[partition]!,
    requested,
    ctx,
  )
  appendMetadata(state, active, { brokers: {}, partitions: { [partition]: after } }, ctx)
}

/**
 * Changes a broker's registration and, in the same entry, each partition for which `getChange`
 * returns a change. Even an empty change (`{}`) recomputes the leader and the ISR.
 */
function changeBroker(
  state: KafkaController,
  active: ActiveController,
  broker: NodeId,
  registration: Registration,
  ctx: Ctx,
  getChange: (before: PartitionState, partition: string) => PartitionChange | null,
): void {
  const { image } = active
  const delta: MetadataImage = { brokers: { [broker]: registration }, partitions: {} }
  image.brokers[broker] = registration
  for (const [partition, before] of Object.entries(image.partitions)) {
    const requested = getChange(before, partition)
    if (requested !== null)
      delta.partitions[partition] = decidePartitionState(
        state,
        active,
        partition,
        before,
        requested,
        ctx,
      )
  }
  appendMetadata(state, active, delta, ctx)
}

export const controlHandlers = {
  /**
   * A restarted broker must wait until its old session is fenced. It may have lost records, so it
   * leaves every ELR. See `displaced.ts` for registrations of dead incarnations.
   */
  registerBroker: ifActive((state, active, { incarnation }, ctx) => {
    const { from } = ctx
    const registered = active.image.brokers[from]
    if (
      registered !== undefined &&
      (registered.incarnation === incarnation || !registered.isFenced)
    )
      return
    changeBroker(
      state,
      active,
      from,
      { incarnation, brokerEpoch: state.log.endOffset, isFenced: true },
      ctx,
      ({ elr }) =>
        registered !== undefined && elr.includes(from) ? { elr: without(elr, from) } : null,
    )
  }),
  brokerHeartbeat: ifActive((state, active, { brokerEpoch, wantsFence }, ctx) => {
    const { from } = ctx
    const registered = active.image.brokers[from]
    if (registered?.brokerEpoch !== brokerEpoch || wantsFence) return
    ctx.after(ctx.options.sessionTimeout, 'session', from)
    if (!registered.isFenced) return
    changeBroker(
      state,
      active,
      from,
      { ...registered, isFenced: false },
      ctx,
      (before, partition) => {
        if (!before.replicas.includes(from)) return null
        const mayBeDisplaced =
          ctx.options.rules.awaitsDisplaced && before.isr.length < before.minIsr
        if (
          mayBeDisplaced &&
          findDisplaced(state.log, partition).get(from) === registered.incarnation
        ) {
          ctx.note('a displaced broker returns to the ELR')
          return { elr: [...before.elr, from] }
        }
        return before.leader === null ? {} : null
      },
    )
    if (ctx.options.brokers.every((broker) => isUnfenced(active.image, broker)))
      createTopics(state, active, ctx)
  }),
  alterPartition: ifActive((state, active, { partition, partitionEpoch, isr, joining }, ctx) => {
    const { image } = active
    const before = image.partitions[partition]
    // A deposed controller may not know a partition that its successor has created.
    if (before === undefined) return
    if (partitionEpoch === before.partitionEpoch) {
      // A refusal also bumps the partition epoch, so that a late duplicate cannot be granted after
      // the leader has dropped the request.
      const isGranted = joining === null || isEligible(image, joining.broker, joining.brokerEpoch)
      changePartition(state, active, partition, isGranted ? { isr } : {}, ctx)
    }
    replyOnceCommitted(
      state,
      active,
      { type: 'partitionAltered', partition, state: image.partitions[partition]! },
      ctx,
    )
  }),
  /** Runs an operator's command. If the new leader is not in sync yet, the operator must retry. */
  administer: ifActive((state, active, message, ctx) => {
    validateCommand(message, ctx)
    const { command, partition, replicas, leader } = message
    const before = active.image.partitions[partition]
    if (command > (active.commands[ctx.from] ?? -1)) {
      if (before === undefined || (leader !== null && !before.isr.includes(leader))) return
      if (message.confirmedIn !== state.epoch && mayBeOutdated(state, active, message)) {
        ctx.reply({ type: 'confirmCommand', command, epoch: state.epoch })
        return
      }
      active.commands[ctx.from] = command
      changePartition(
        state,
        active,
        partition,
        replicas === null ? { leader } : startReassignment(replicas, before),
        ctx,
      )
    }
    replyOnceCommitted(state, active, { type: 'administered', command }, ctx)
  }),
} satisfies Handlers

export function fenceBroker(
  state: KafkaController,
  active: ActiveController,
  ctx: Ctx,
  broker: NodeId,
): void {
  if (!isUnfenced(active.image, broker)) return
  ctx.note('a broker is fenced')
  changeBroker(
    state,
    active,
    broker,
    { ...active.image.brokers[broker]!, isFenced: true },
    ctx,
    ({ isr }) => (isr.includes(broker) ? {} : null),
  )
}

/**
 * Creates the configured topics. Called once all brokers are unfenced, or after one session
 * timeout.
 */
export function createTopics(state: KafkaController, active: ActiveController, ctx: Ctx): void {
  createPartitions(
    state,
    active,
    Object.entries(ctx.options.partitionCounts).flatMap(([topic, count]) =>
      listPartitions(topic, count),
    ),
    ctx,
  )
}

export function assignReplicas(partition: string, ctx: Ctx): NodeId[] {
  const { brokers, replicationFactor } = getTopicSettings(ctx.options, partition)
  return Array.from(
    { length: replicationFactor },
    (_, index) => brokers[(getPartitionIndex(partition) + index) % brokers.length]!,
  )
}

export function createPartitions(
  state: KafkaController,
  active: ActiveController,
  partitions: readonly string[],
  ctx: Ctx,
): void {
  const created = partitions
    .filter((partition) => !(partition in active.image.partitions))
    .map((partition) => {
      const minIsr = getTopicSettings(ctx.options, partition).minInsyncReplicas
      const replicas = assignReplicas(partition, ctx)
      // A fenced broker would become eligible, and the partition might later wait for it for ever.
      const live = replicas.filter((broker) => isUnfenced(active.image, broker))
      const isShort = live.length > 0 && live.length < minIsr
      const initialState = {
        replicas,
        leader: replicas[0]!,
        isr: isShort ? live : replicas,
        elr: [],
        lastKnownLeader: null,
        leaderEpoch: 0,
        partitionEpoch: -1,
        minIsr,
        reassignment: null,
      }
      return [
        partition,
        decidePartitionState(state, active, partition, initialState, {}, ctx),
      ] as const
    })
  if (created.length > 0)
    appendMetadata(state, active, { brokers: {}, partitions: Object.fromEntries(created) }, ctx)
}

/**
 * Whether a command may be a late copy of one that an earlier controller ran: its effect is in the
 * log, and has been undone since. Only the operator knows whether it is still wanted.
 */
function mayBeOutdated(
  { log }: KafkaController,
  { image, epochStartOffset }: ActiveController,
  { partition, replicas, leader }: Messages['administer'],
): boolean {
  const showsEffect = ({ partitions: { [partition]: state } }: MetadataImage) =>
    state !== undefined &&
    (replicas === null
      ? state.leader === leader
      : equal(state.reassignment?.target ?? state.replicas, replicas))
  const inherited = log.entries.slice(0, epochStartOffset)
  return !showsEffect(image) && inherited.some(({ value }) => showsEffect(value as MetadataImage))
}

function validateCommand(
  { partition, replicas, leader }: Messages['administer'],
  { options, from }: Ctx,
): void {
  const where = `a command of ${from}`
  const topic = options.topics[getTopicName(partition)]
  if (topic === undefined || !(getPartitionIndex(partition) < topic.partitions)) {
    const validNames = Object.entries(options.partitionCounts).map(
      ([name, count]) => `${name}-0${count > 1 ? ` to ${name}-${count - 1}` : ''}`,
    )
    throw new UsageError(
      `Expected ${where} to name a partition (${validNames.join(', ')}), got '${partition}'.`,
    )
  }
  const checkBroker = is.oneOf(options.brokers)
  is.nullable(is.list(checkBroker, { min: 1, distinct: true }))(replicas, `replicas of ${where}`)
  is.nullable(checkBroker)(leader, `leader of ${where}`)
  if (replicas !== null && replicas.length < topic.minInsyncReplicas)
    throw new UsageError(
      `Expected ${where} to leave ${partition} its minInsyncReplicas of ${topic.minInsyncReplicas}, got ${replicas.join(', ')}.`,
    )
}
