import type { ServerRotation } from '../../../../protocols/problems/server-rotation.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../../simulator/node/context.ts'
import type { NodeParts } from '../../../../simulator/node/definition-fields.ts'
import type { Coordinator } from '../coordinators/state.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { FetchId, Message, Messages } from '../messages.ts'
import type { MetadataImage, PartitionState } from '../metadata.ts'
import type { Settings } from '../options.ts'
import type { DelayedMessage } from '../purgatory.ts'
import type { Header, KafkaError } from '../requests.ts'

/** A leader's view of a follower, as of its last fetch. */
interface FollowerProgress {
  /** Identifies that fetch. Its `serial` counts the follower's requests. */
  readonly id: FetchId
  readonly endOffset: number
  readonly fetchedAt: Micros
  /** The leader's end offset at the time of that fetch. */
  readonly leaderEndOffset: number
  /**
   * The last time at which the follower had the leader's whole log; `null` if never in this epoch.
   */
  readonly caughtUpAt: Micros | null
  /** Whether the leader is holding that fetch until there is new data. */
  isWaiting: boolean
}

export interface Leader {
  readonly type: 'leader'
  /** When this broker became the leader, on its monotonic clock. */
  readonly since: Micros
  /** The log's end offset when this broker became the leader. */
  readonly epochStartOffset: number
  readonly followers: Record<NodeId, FollowerProgress>
  /** The replicas that the high watermark waits for: those in sync, and any proposed addition. */
  maximalIsr: readonly NodeId[]
  /** The in-sync replica (ISR) change that awaits the controller's decision. */
  pending: Messages['alterPartition'] | null
  /** Responses delayed until their offset is committed. */
  readonly purgatory: DelayedMessage[]
  /** The coordinator state, if the partition belongs to an internal topic. */
  readonly coordinator: Coordinator | null
}

export interface Follower {
  readonly type: 'follower'
  /** The follower has yet to find where its log diverges from the leader's. */
  isTruncating: boolean
  /** Request number of the outstanding fetch. Responses with another number are stale. */
  serial: number
}

export interface Replica {
  metadata: PartitionState
  role: Leader | Follower
  /** The fetches of consumers that wait for records, each with its return address. */
  readonly readers: Record<
    NodeId,
    { readonly to: Caller; readonly request: Messages['fetch'] } | null
  >
}

/** State of a broker. `logs` and `replicas` are keyed by partition, such as `orders-0`. */
export interface KafkaBroker extends ServerRotation {
  logs: Record<string, PartitionLog>
  replicas: Record<string, Replica>
  /** A random id chosen at each start. */
  incarnation: number
  /** `null` until it has seen its own registration. */
  brokerEpoch: number | null
  /** The presumed active controller. */
  controller: NodeId
  /** The cluster state, from the first `metadataOffset` entries of the metadata log. */
  image: MetadataImage
  metadataOffset: number
  /** Counter for fetch request numbers and producer ids. */
  serial: number
  /** Number of partition accesses, so that properties can check only what changed. */
  visits: number
  /** The partition accessed last. */
  visited: string
}

export const timers = [
  'heartbeat',
  'metadata',
  'fetch',
  'fetchWait',
  'alterPartition',
  'lag',
  'flush',
  'clean',
  'transaction',
  // A consumer group member's session expires.
  'member',
  'rebalance',
] as const

export type Ctx = Context<Message, Settings, (typeof timers)[number]>

/** The handlers of some message types, to be spread into the node's `on`. */
export type Handlers = NodeParts<
  KafkaBroker,
  Message,
  Settings,
  (typeof timers)[number],
  never
>['on']

/** A handler's view of one partition on this broker. */
export interface LocalPartition<Role = Leader | Follower> {
  readonly broker: KafkaBroker
  readonly partition: string
  readonly log: PartitionLog
  readonly replica: Replica
  readonly role: Role
}

export type LeaderPartition = LocalPartition<Leader>

/**
 * Returns the broker's replica of a partition, or `null`, and records the access for properties.
 */
export function getLocalPartition(broker: KafkaBroker, partition: string): LocalPartition | null {
  broker.visits++
  broker.visited = partition
  const replica = broker.replicas[partition]
  return replica === undefined
    ? null
    : { broker, partition, log: broker.logs[partition]!, replica, role: replica.role }
}

export const isLeader = (local: LocalPartition | null): local is LeaderPartition =>
  local?.role.type === 'leader'

export const isFollower = (local: LocalPartition | null): local is LocalPartition<Follower> =>
  local?.role.type === 'follower'

export const isUnderMinIsr = ({ replica: { metadata } }: LocalPartition): boolean =>
  metadata.isr.length < metadata.minIsr

/** Refuses a client's request at once, without waiting for the log to be committed. */
export function replyWithError(header: Header, error: KafkaError, ctx: Ctx): void {
  ctx.reply({ type: 'refused', error, header })
}

/**
 * Wraps a handler of client requests that only the partition's leader may serve. The leader of an
 * internal partition is a coordinator.
 */
export function asLeader<R extends { readonly header: Header }>(
  handle: (local: LeaderPartition, request: R, ctx: Ctx) => void,
): (state: KafkaBroker, request: R, ctx: Ctx) => void {
  return (state: KafkaBroker, request: R, ctx: Ctx): void => {
    const { header } = request
    const local = getLocalPartition(state, header.partition)
    if (!isLeader(local) || local.replica.metadata.leaderEpoch !== header.leaderEpoch)
      replyWithError(header, 'notLeader', ctx)
    else if (local.role.coordinator !== null && isUnderMinIsr(local))
      replyWithError(header, 'notEnoughReplicas', ctx)
    else handle(local, request, ctx)
  }
}
