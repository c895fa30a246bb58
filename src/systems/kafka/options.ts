import { formatTime, type Micros, minutes, ms, seconds } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { withoutUndefined } from '../../options/defaults.ts'
import { invalid } from '../../options/messages.ts'
import { assignorBugs, type KafkaBug, kafkaBugs, selectKafkaRules } from './bugs.ts'
import { checkName } from './names.ts'
import { type PartitionCounts, topicOf } from './partitions.ts'
import { type ReplicationVariant, type Rules, variants } from './rules.ts'

/** How a topic is set up; all of it optional. */
export interface TopicOptions {
  /** 1 unless told. */
  readonly partitions?: number
  /** 3 unless told, or as many as there are brokers. */
  readonly replicationFactor?: number
  /** The brokers that it is dealt out to, from the leader of partition 0 on; all unless told. */
  readonly brokers?: readonly NodeId[]
  /** `min.insync.replicas`; 1 unless told. */
  readonly minInsyncReplicas?: number
  /** `unclean.leader.election.enable`: whether any replica leads when none in sync can; not so unless told. */
  readonly uncleanLeaderElection?: boolean
  /** `cleanup.policy`; `delete` unless told. */
  readonly cleanupPolicy?: 'delete' | 'compact'
  /** `retention.ms`, in µs; 7 days unless told. */
  readonly retention?: Micros
  /** `delete.retention.ms`: for how long compaction keeps a tombstone, µs; a day unless told. */
  readonly deleteRetention?: Micros
}

/** How a cluster is set up. Times are in µs. */
export interface KafkaOptions<Brokers extends number = number, Controllers extends number = number> {
  /** The topics by their names: `{ orders: { partitions: 3 } }`. */
  readonly topics: Readonly<Record<string, TopicOptions>>
  /** How many brokers, `b1`, `b2`, …; 3 unless told. */
  readonly brokers?: Brokers
  /** How many controllers, `c1`, `c2`, …; 1 unless told. */
  readonly controllers?: Controllers
  /** `broker.session.timeout.ms`: after how long a silent broker is fenced; 9 s unless told. Heartbeats come every 2/9 of it. */
  readonly sessionTimeout?: Micros
  /** `replica.lag.time.max.ms`: after how long a follower that is behind leaves the ISR; 30 s unless told. */
  readonly replicaLagTime?: Micros
  /** For how long a fetch waits for something new; 500 ms unless told. */
  readonly fetchWait?: Micros
  /** `controller.quorum.election.timeout.ms`; 1 s unless told. The quorum's fetch timeout is twice as long. */
  readonly electionTimeout?: Micros
  /** How often logs reach the disk; 30 s unless told, and with 0 every write does. A crash loses the rest. */
  readonly flushInterval?: Micros
  /** How often retention and compaction look at the logs; 15 s unless told. */
  readonly cleanerInterval?: Micros
  /** After how long a silent member is out of its group; 45 s unless told. Heartbeats come every ninth of it. */
  readonly groupSessionTimeout?: Micros
  /** `group.initial.rebalance.delay.ms` of classic groups; 3 s unless told. */
  readonly initialRebalanceDelay?: Micros
  /** After how long an open transaction is aborted; a minute unless told. */
  readonly transactionTimeout?: Micros
  /** Replication as it once was; `kip-966`, today's, unless told. */
  readonly replication?: ReplicationVariant
  /** A planted bug, by its name in `kafkaBugs`. */
  readonly bug?: KafkaBug
}

const usualTimes = {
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

export interface Settings extends Readonly<typeof usualTimes> {
  readonly brokers: readonly NodeId[]
  readonly controllers: readonly NodeId[]
  readonly topics: Readonly<Record<string, Topic>>
  readonly partitionCounts: PartitionCounts
  /** Of the coordinators' logs. */
  readonly internalTopic: Topic
  /** Also for how long a broker waits for an answer. */
  readonly heartbeatInterval: Micros
  readonly groupHeartbeatInterval: Micros
  /** After how long a fetch that was refused goes again. */
  readonly backoff: Micros
  readonly rules: Rules
}

/** @throws UsageError for options that make no sense. */
export function resolveKafkaOptions(options: KafkaOptions): Settings {
  const {
    topics,
    brokers: brokerCount = 3,
    controllers = 1,
    replication,
    bug,
    ...given
  } = withoutUndefined(
    is.options<typeof options>(
      {
        topics: is.satisfying(
          'topics by their names, such as { orders: { partitions: 3 } }',
          (value) => is.isObject(value) && Object.keys(value).length > 0,
        ),
        brokers: is.integer(),
        controllers: is.integer(),
        sessionTimeout: is.time(),
        replicaLagTime: is.time(),
        fetchWait: is.time(),
        electionTimeout: is.time(),
        flushInterval: is.time(undefined, 0),
        cleanerInterval: is.time(),
        groupSessionTimeout: is.time(),
        initialRebalanceDelay: is.time(undefined, 0),
        transactionTimeout: is.time(),
        replication: is.oneOf(Object.keys(variants)),
        bug: is.oneOf(Object.keys(kafkaBugs).filter((name) => !assignorBugs.includes(name))),
      },
      ['topics'],
    )(options, 'kafka()'),
  )
  const times = { ...usualTimes, ...given }
  for (const name of ['replicaLagTime', 'electionTimeout'] as const)
    if (times[name] < times.fetchWait)
      throw invalid(
        `Expected ${name} of kafka(…) to be at least fetchWait (${formatTime(times.fetchWait)}), lest a follower that waits be taken for gone, got ${formatTime(times[name])}.`,
      )
  const brokers = numbered('b', brokerCount)
  const settled = Object.entries(topics).map(
    ([name, topic]) => [name, topicSettings(name, topic, brokers)] as const,
  )
  return {
    ...times,
    brokers,
    controllers: numbered('c', controllers),
    topics: Object.fromEntries(settled),
    partitionCounts: Object.fromEntries(settled.map(([name, { partitions }]) => [name, partitions])),
    internalTopic: topicSettings(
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

const numbered = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, place) => `${prefix}${place + 1}`)

function topicSettings(name: string, options: TopicOptions, all: readonly NodeId[]): Topic {
  checkName(name, 'the name of a topic')
  const where = `the topic '${name}'`
  const { brokers = all, ...given } = withoutUndefined(
    is.options<typeof options>({
      partitions: is.integer(),
      replicationFactor: is.integer(),
      brokers: is.list(is.oneOf(all), { min: 1, distinct: true }),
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
    ...given,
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

export function topicWith({ topics, internalTopic }: Settings, partition: string): Topic {
  return topics[topicOf(partition)] ?? internalTopic
}
