import type { Micros } from '../../../kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../node/context.ts'
import type { Coordinator } from '../coordinators/state.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { FetchId, Message, Messages } from '../messages.ts'
import type { Image, PartitionState } from '../metadata.ts'
import type { Settings } from '../options.ts'
import type { Delayed } from '../purgatory.ts'

/** What a leader knows of a follower, by its last fetch. */
export interface Progress {
  readonly id: FetchId
  readonly endOffset: number
  readonly fetchedAt: Micros
  /** Where the leader's log ended then. */
  readonly leaderEndOffset: number
  /** The last time of which it has all that the leader had; `null` if there is none in this epoch. */
  readonly caughtUpAt: Micros | null
  isWaiting: boolean
}

export interface Leader {
  readonly type: 'leader'
  readonly since: Micros
  readonly epochStartOffset: number
  readonly followers: Record<NodeId, Progress>
  /** Whom the watermark waits for. */
  maximalIsr: readonly NodeId[]
  pending: Messages['alterPartition'] | null
  readonly purgatory: Delayed[]
  /** What the log says, of a partition of an internal topic. */
  readonly coordinator: Coordinator | null
}

export interface Follower {
  readonly type: 'follower'
  /** It has yet to ask where its log leaves the leader's. */
  isTruncating: boolean
  /** Of the request whose answer it waits for. */
  serial: number
}

export interface Replica {
  metadata: PartitionState
  role: Leader | Follower
  /** The fetches of consumers that wait for records. */
  readonly readers: Record<NodeId, { readonly to: Caller; readonly request: Messages['fetch'] } | null>
}

/** A broker; `logs` and `replicas` go by partitions, such as `orders-0`. */
export interface KafkaBroker {
  logs: Record<string, PartitionLog>
  replicas: Record<string, Replica>
  incarnation: number
  /** `null` until it has seen its own registration. */
  brokerEpoch: number | null
  /** Whom it takes for the active controller. */
  controller: NodeId
  image: Image
  metadataOffset: number
  /** Numbers its requests and the producer ids that it hands out. */
  serial: number
  /** How often it has turned to a partition, and to which last: so properties need not look at all after every event. */
  visits: number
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
  'member',
  'rebalance',
] as const

export type Ctx = Context<Message, Settings, (typeof timers)[number]>

/** All that a broker has of one partition, for the time of a handler. */
export interface Hosted<Role = Leader | Follower> {
  readonly broker: KafkaBroker
  readonly partition: string
  readonly log: PartitionLog
  readonly replica: Replica
  readonly role: Role
}

export type Led = Hosted<Leader>

export function hosted(broker: KafkaBroker, partition: string): Hosted | null {
  broker.visits++
  broker.visited = partition
  const replica = broker.replicas[partition]
  return replica === undefined
    ? null
    : { broker, partition, log: broker.logs[partition]!, replica, role: replica.role }
}

export const isLed = (at: Hosted | null): at is Led => at?.role.type === 'leader'

export const isFollowed = (at: Hosted | null): at is Hosted<Follower> => at?.role.type === 'follower'

export const isUnderMinIsr = ({ replica: { metadata } }: Hosted): boolean =>
  metadata.isr.length < metadata.minIsr
