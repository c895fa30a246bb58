import { difference, numberedIds } from '../../../protocols/problems/node-lists.ts'
import { mapValues } from '../../../simulator/data/collections.ts'
import { formatTime, type Micros, minutes, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { withoutUndefined } from '../../../simulator/options/defaults.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import { assignorBugs, type KafkaBug, kafkaBugs, selectKafkaRules } from './bugs.ts'
import { checkName, getTopicName, type PartitionCounts } from './partitions.ts'
import { type ReplicationVariant, type Rules, replicationVariants } from './rules.ts'

/** Options of a topic. */
export interface TopicOptions {
  /**
   * Number of partitions.
   * @defaultValue 1
   */
  readonly partitions?: number
  /**
   * Replicas per partition.
   * @defaultValue 3, or the number of brokers if that is smaller
   */
  readonly replicationFactor?: number
  /**
   * Brokers that host the partitions, round-robin from the leader of partition 0.
   * @defaultValue all brokers
   */
  readonly brokers?: readonly NodeId[]
  /**
   * `min.insync.replicas`.
   * @defaultValue 1
   */
  readonly minInsyncReplicas?: number
  /**
   * `unclean.leader.election.enable`: let any replica lead when no in-sync replica can.
   * @defaultValue false
   */
  readonly uncleanLeaderElection?: boolean
  /**
   * `cleanup.policy`.
   * @defaultValue `'delete'`
   */
  readonly cleanupPolicy?: 'delete' | 'compact'
  /**
   * `retention.ms`, in µs.
   * @defaultValue 7 days
   */
  readonly retention?: Micros
  /**
   * `delete.retention.ms`: how long compaction retains a tombstone, in µs.
   * @defaultValue 1 day
   */
  readonly deleteRetention?: Micros
}

/** Options of `kafka`. Times are in µs. */
export interface KafkaOptions<
  Brokers extends number = number,
  Controllers extends number = number,
> {
  /** The topics by their names: `{ orders: { partitions: 3 } }`. */
  readonly topics: Readonly<Record<string, TopicOptions>>
  /**
   * Number of brokers, named `b1`, `b2`, ….
   * @defaultValue 3
   */
  readonly brokers?: Brokers
  /**
   * Number of controllers, named `c1`, `c2`, ….
   * @defaultValue 1
   */
  readonly controllers?: Controllers
  /**
   * `broker.session.timeout.ms`: a broker is fenced after this long without a heartbeat. The
   * heartbeat interval is 2/9 of it.
   * @defaultValue 9 s
   */
  readonly sessionTimeout?: Micros
  /**
   * `replica.lag.time.max.ms`: a follower leaves the ISR after lagging for this long.
   * @defaultValue 30 s
   */
  readonly replicaLagTime?: Micros
  /**
   * How long a fetch waits for new data.
   * @defaultValue 500 ms
   */
  readonly fetchWait?: Micros
  /**
   * `controller.quorum.election.timeout.ms`. The quorum's fetch timeout is twice as long.
   * @defaultValue 1 s
   */
  readonly electionTimeout?: Micros
  /**
   * Log flush interval; 0 flushes every write. A crash loses unflushed entries.
   * @defaultValue 30 s
   */
  readonly flushInterval?: Micros
  /**
   * Interval of retention and compaction.
   * @defaultValue 15 s
   */
  readonly cleanerInterval?: Micros
  /**
   * A group member is removed after this long without a heartbeat. The heartbeat interval is a
   * ninth of it.
   * @defaultValue 45 s
   */
  readonly groupSessionTimeout?: Micros
  /**
   * `group.initial.rebalance.delay.ms` of classic groups.
   * @defaultValue 3 s
   */
  readonly initialRebalanceDelay?: Micros
  /**
   * An open transaction is aborted after this long.
   * @defaultValue 1 min
   */
  readonly transactionTimeout?: Micros
  /**
   * The historical version of the replication protocol to use.
   * @defaultValue `'kip-966'`, the current one
   */
  readonly replication?: ReplicationVariant
  /** A deliberate bug to enable, by its name in `kafkaBugs`. */
  readonly bug?: KafkaBug
}

const defaultTimes = {
  sessionTimeout: seconds(9),
  replicaLagTime: seconds(30),
  fetchWait: ms(500),
  electionTimeout: seconds(1),
  flushInterval: seconds(30),
  cleanerInterval: seconds(15),
  groupSessionTimeout: seconds(45),
  initialRebalanceDelay: seconds(3),
  transactionTimeout: minutes(1),
}

export type Topic = Required<TopicOptions>

export interface Settings extends Readonly<typeof defaultTimes> {
  readonly brokers: readonly NodeId[]
  readonly controllers: readonly NodeId[]
  readonly topics: Readonly<Record<string, Topic>>
  readonly partitionCounts: PartitionCounts
  /** Settings of the coordinators' internal topics. */
  readonly internalTopic: Topic
  /** Interval of a broker's heartbeats in µs, which is also its request timeout. */
  readonly heartbeatInterval: Micros
  readonly groupHeartbeatInterval: Micros
  /** Delay before a refused fetch is retried. */
  readonly backoff: Micros
  /** The protocol's switches, as set by `replication` and `bug`. */
  readonly rules: Rules
}

/**
 * Validates the options and fills in defaults.
 * @throws UsageError if an option is invalid.
 */
export function resolveKafkaOptions(options: KafkaOptions): Settings {
  const {
    topics,
    brokers: brokerCount = 3,
    controllers = 1,
    replication,
    bug,
    ...overrides
  } = withoutUndefined(
    is.options<typeof options>(
      {
        topics: is.satisfying(
          'topics by their names, such as { orders: { partitions: 3 } }',
          (value) => is.isObject(value) && Object.keys(value).length > 0,
        ),
        brokers: is.nodeCount(),
        controllers: is.nodeCount(),
        sessionTimeout: is.time(),
        replicaLagTime: is.time(),
        fetchWait: is.time(),
        electionTimeout: is.time(),
        flushInterval: is.time({ min: 0 }),
        cleanerInterval: is.time(),
        groupSessionTimeout: is.time(),
        initialRebalanceDelay: is.time({ min: 0 }),
        transactionTimeout: is.time(),
        replication: is.oneOf(Object.keys(replicationVariants)),
        bug: is.oneOf(difference(Object.keys(kafkaBugs), assignorBugs)),
      },
      ['topics'],
    )(options, 'kafka()'),
  )
  const times = { ...defaultTimes, ...overrides }
  for (const name of ['replicaLagTime', 'electionTimeout'] as const)
    if (times[name] < times.fetchWait)
      throw invalid(
        `Expected ${name} of kafka(…) to be at least fetchWait (${formatTime(times.fetchWait)}), so that a waiting follower is not considered failed, got ${formatTime(times[name])}.`,
      )
  const brokers = numberedIds('b', brokerCount)
  const resolvedTopics = mapValues(topics, (topic, name) =>
    resolveTopicSettings(name, topic, brokers),
  )
  return {
    ...times,
    brokers,
    controllers: numberedIds('c', controllers),
    topics: resolvedTopics,
    partitionCounts: mapValues(resolvedTopics, ({ partitions }) => partitions),
    internalTopic: resolveTopicSettings(
      'internal',
      { cleanupPolicy: 'compact', minInsyncReplicas: brokerCount < 3 ? 1 : 2 },
      brokers,
    ),
    heartbeatInterval: Math.ceil((times.sessionTimeout * 2) / 9),
    groupHeartbeatInterval: Math.ceil(times.groupSessionTimeout / 9),
    backoff: Math.ceil(times.fetchWait / 5),
    rules: selectKafkaRules(bug, replication),
  }
}

function resolveTopicSettings(
  name: string,
  options: TopicOptions,
  allBrokers: readonly NodeId[],
): Topic {
  checkName(name, 'the name of a topic')
  const where = `the topic '${name}'`
  const { brokers = allBrokers, ...overrides } = withoutUndefined(
    is.options<typeof options>({
      partitions: is.size(),
      replicationFactor: is.integer(),
      brokers: is.list(is.oneOf(allBrokers), { min: 1, distinct: true }),
      minInsyncReplicas: is.integer(),
      uncleanLeaderElection: is.boolean(),
      cleanupPolicy: is.oneOf(['delete', 'compact']),
      retention: is.time(),
      deleteRetention: is.time(),
    })(options, where),
  )
  const day = minutes(24 * 60)
  const topic: Topic = {
    partitions: 1,
    replicationFactor: Math.min(3, brokers.length),
    brokers,
    minInsyncReplicas: 1,
    uncleanLeaderElection: false,
    cleanupPolicy: 'delete',
    retention: 7 * day,
    deleteRetention: day,
    ...overrides,
  }
  const { replicationFactor, minInsyncReplicas } = topic
  if (replicationFactor > brokers.length)
    throw invalid(
      `Expected replicationFactor of ${where} to be at most its ${brokers.length} brokers, got ${replicationFactor}.`,
    )
  if (minInsyncReplicas > replicationFactor)
    throw invalid(
      `Expected minInsyncReplicas of ${where} to be at most its ${replicationFactor} replicas, got ${minInsyncReplicas}.`,
    )
  return topic
}

export function getTopicSettings({ topics, internalTopic }: Settings, partition: string): Topic {
  return topics[getTopicName(partition)] ?? internalTopic
}
