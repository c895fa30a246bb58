import { equal } from '../../../data/equal.ts'
import { UsageError } from '../../../kernel/errors.ts'
import type { NodeId } from '../../../node/context.ts'
import * as is from '../../../options/checks.ts'
import type { Messages } from '../messages.ts'
import { type Image, isEligible, isUnfenced, type PartitionState, type Registration } from '../metadata.ts'
import { topicWith } from '../options.ts'
import { indexOf, partitionsOf, topicOf } from '../partitions.ts'
import { findDisplaced } from './displaced.ts'
import { changed, reassignmentTo, type Wish } from './partition-change.ts'
import { record, replyOnceCommitted } from './replication.ts'
import type { Active, Ctx, KafkaController } from './state.ts'

function decided(
  { log }: KafkaController,
  { image }: Active,
  partition: string,
  before: PartitionState,
  wish: Wish,
  ctx: Ctx,
): PartitionState {
  const { hasEligibleLeaders, awaitsDisplaced } = ctx.options.rules
  const after = changed(before, wish, {
    isUnfenced: (broker) => isUnfenced(image, broker),
    hasEligibleLeaders,
    hasDisplaced() {
      const displacedNow = before.elr.filter((broker) => wish.elr?.includes(broker) === false)
      const displaced = [...findDisplaced(log, partition).keys(), ...displacedNow]
      return awaitsDisplaced && displaced.some((broker) => !isUnfenced(image, broker))
    },
    uncleanLeaderElection: topicWith(ctx.options, partition).uncleanLeaderElection,
  })
  const { leader } = after
  if (leader !== null && leader !== before.leader) {
    if (before.isr.includes(leader)) ctx.note('a replica in sync is elected')
    else
      ctx.note(
        (wish.elr ?? before.elr).includes(leader)
          ? 'an eligible leader replica is elected'
          : 'an election is unclean',
      )
  }
  if (after.isr.length !== before.isr.length)
    ctx.note(after.isr.length < before.isr.length ? 'an ISR shrinks' : 'an ISR grows')
  if ((wish.reassignment ?? before.reassignment) !== null && after.reassignment === null)
    ctx.note('a reassignment ends')
  return after
}

function change(state: KafkaController, active: Active, partition: string, wish: Wish, ctx: Ctx): void {
  const after = decided(state, active, partition, active.image.partitions[partition]!, wish, ctx)
  record(state, active, { brokers: {}, partitions: { [partition]: after } }, ctx)
}

/** Changes a broker's registration, and with it the partitions for which there is a wish. */
function changeBroker(
  state: KafkaController,
  active: Active,
  broker: NodeId,
  registration: Registration,
  ctx: Ctx,
  wishFor: (before: PartitionState, partition: string) => Wish | null,
): void {
  const { image } = active
  const delta: Image = { brokers: { [broker]: registration }, partitions: {} }
  image.brokers[broker] = registration
  for (const [partition, before] of Object.entries(image.partitions)) {
    const wish = wishFor(before, partition)
    if (wish !== null) delta.partitions[partition] = decided(state, active, partition, before, wish, ctx)
  }
  record(state, active, delta, ctx)
}

/**
 * A restarted broker must wait until its old session is fenced. It may have lost records, so it
 * leaves every ELR. See `displaced.ts` for registrations of dead incarnations.
 */
export function registerBroker(
  state: KafkaController,
  active: Active,
  { incarnation }: Messages['registerBroker'],
  ctx: Ctx,
): void {
  const { from } = ctx
  const known = active.image.brokers[from]
  if (known !== undefined && (known.incarnation === incarnation || !known.isFenced)) return
  changeBroker(
    state,
    active,
    from,
    { incarnation, brokerEpoch: state.log.endOffset, isFenced: true },
    ctx,
    ({ elr }) =>
      known !== undefined && elr.includes(from) ? { elr: elr.filter((broker) => broker !== from) } : null,
  )
}

export function brokerHeartbeat(
  state: KafkaController,
  active: Active,
  { brokerEpoch }: Messages['brokerHeartbeat'],
  ctx: Ctx,
): void {
  const { from } = ctx
  const known = active.image.brokers[from]
  if (known?.brokerEpoch !== brokerEpoch) return
  ctx.after(ctx.options.sessionTimeout, 'session', from)
  if (!known.isFenced) return
  changeBroker(state, active, from, { ...known, isFenced: false }, ctx, (before, partition) => {
    if (!before.replicas.includes(from)) return null
    const mayBeDisplaced = ctx.options.rules.awaitsDisplaced && before.isr.length < before.minIsr
    if (mayBeDisplaced && findDisplaced(state.log, partition).get(from) === known.incarnation) {
      ctx.note('a displaced broker returns to the ELR')
      return { elr: [...before.elr, from] }
    }
    return before.leader === null ? {} : null
  })
  if (ctx.options.brokers.every((broker) => isUnfenced(active.image, broker)))
    createTopics(state, active, ctx)
}

export function fence(state: KafkaController, active: Active, ctx: Ctx, broker: NodeId): void {
  if (!isUnfenced(active.image, broker)) return
  ctx.note('a broker is fenced')
  changeBroker(state, active, broker, { ...active.image.brokers[broker]!, isFenced: true }, ctx, ({ isr }) =>
    isr.includes(broker) ? {} : null,
  )
}

/** When all brokers are there, or have had a session's time to come. */
export function createTopics(state: KafkaController, active: Active, ctx: Ctx): void {
  create(
    state,
    active,
    Object.entries(ctx.options.partitionCounts).flatMap(([topic, count]) => partitionsOf(topic, count)),
    ctx,
  )
}

export function create(
  state: KafkaController,
  active: Active,
  partitions: readonly string[],
  ctx: Ctx,
): void {
  const created = partitions
    .filter((partition) => !(partition in active.image.partitions))
    .map((partition) => {
      const { brokers, replicationFactor, minInsyncReplicas: minIsr } = topicWith(ctx.options, partition)
      const replicas = Array.from(
        { length: replicationFactor },
        (_, place) => brokers[(indexOf(partition) + place) % brokers.length]!,
      )
      const unborn = {
        replicas,
        leader: replicas[0]!,
        isr: replicas,
        elr: [],
        lastKnownLeader: null,
        leaderEpoch: 0,
        partitionEpoch: -1,
        minIsr,
        reassignment: null,
      }
      return [partition, decided(state, active, partition, unborn, {}, ctx)] as const
    })
  if (created.length > 0) record(state, active, { brokers: {}, partitions: Object.fromEntries(created) }, ctx)
}

export function alterPartition(
  state: KafkaController,
  active: Active,
  { partition, partitionEpoch, isr, joining }: Messages['alterPartition'],
  ctx: Ctx,
): void {
  const { image } = active
  const before = image.partitions[partition]
  // A deposed controller may not know a partition that its successor has created.
  if (before === undefined) return
  if (partitionEpoch === before.partitionEpoch) {
    // A refusal takes a partition epoch too, lest a late copy of the request be granted after the leader has given it up.
    const isGranted = joining === null || isEligible(image, joining.broker, joining.brokerEpoch)
    change(state, active, partition, isGranted ? { isr } : {}, ctx)
  }
  replyOnceCommitted(
    state,
    active,
    { type: 'partitionAltered', partition, state: image.partitions[partition]! },
    ctx,
  )
}

/** Runs an operator's command. If the new leader is not in sync yet, the operator must retry. */
export function administer(
  state: KafkaController,
  active: Active,
  message: Messages['administer'],
  ctx: Ctx,
): void {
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
    change(state, active, partition, replicas === null ? { leader } : reassignmentTo(replicas, before), ctx)
  }
  replyOnceCommitted(state, active, { type: 'administered', command }, ctx)
}

/**
 * Whether a command may be a late copy of one that an earlier controller ran: its effect is in the
 * log, and has been undone since. Only the operator knows whether it is still wanted.
 */
function mayBeOutdated(
  { log }: KafkaController,
  { image, epochStartOffset }: Active,
  { partition, replicas, leader }: Messages['administer'],
): boolean {
  const showsEffect = ({ partitions: { [partition]: state } }: Image) =>
    state !== undefined &&
    (replicas === null
      ? state.leader === leader
      : equal(state.reassignment?.target ?? state.replicas, replicas))
  const inherited = log.entries.slice(0, epochStartOffset)
  return !showsEffect(image) && inherited.some(({ value }) => showsEffect(value as Image))
}

function validateCommand(
  { partition, replicas, leader }: Messages['administer'],
  { options, from }: Ctx,
): void {
  const where = `a command of ${from}`
  const topic = options.topics[topicOf(partition)]
  if (topic === undefined || !(indexOf(partition) < topic.partitions)) {
    const known = Object.entries(options.partitionCounts).map(
      ([name, count]) => `${name}-0${count > 1 ? ` to ${name}-${count - 1}` : ''}`,
    )
    throw new UsageError(`Expected ${where} to name a partition (${known.join(', ')}), got '${partition}'.`)
  }
  const aBroker = is.oneOf(options.brokers)
  is.nullable(is.list(aBroker, { min: 1, distinct: true }))(replicas, `replicas of ${where}`)
  is.nullable(aBroker)(leader, `leader of ${where}`)
  if (replicas !== null && replicas.length < topic.minInsyncReplicas)
    throw new UsageError(
      `Expected ${where} to leave ${partition} its minInsyncReplicas of ${topic.minInsyncReplicas}, got ${replicas.join(', ')}.`,
    )
}
