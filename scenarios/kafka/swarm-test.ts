import {
  at,
  chaos,
  clogs,
  cluster,
  crash,
  crashes,
  degrade,
  delayMessages,
  each,
  eventually,
  type FaultGenerator,
  faultTrigger,
  intactLogs,
  lateMessages,
  ms,
  type NodeSpec,
  type Property,
  partitions,
  pause,
  pauses,
  percent,
  scenario,
  seconds,
  sometimes,
  type TimedFault,
  uniform,
} from 'lightcone'
import {
  atomicTransactions,
  everySendReturns,
  exactlyOnce,
  type GroupProtocol,
  groupsConverge,
  type KafkaBug,
  type KafkaCommand,
  type KafkaController,
  kafkaAdmin,
  kafkaCluster,
  kafkaConsumer,
  kafkaProcessor,
  kafkaProducer,
  kafkaTransactionalProducer,
  producerOrder,
  readersEndWithLatestValues,
  type TopicOptions,
} from 'lightcone/kafka'
import { permanentFaultsAmong } from '../replicas/group-faults.ts'

const healAt = seconds(6)
const timeouts = { requestTimeout: ms(600), retryBackoff: ms(30) }

/** A feature of Kafka, with the topics and clients that exercise it. */
interface Feature {
  readonly topics: Record<string, TopicOptions>
  readonly clients: Record<string, NodeSpec>
  /** The clients that may crash and pause. */
  readonly victims: readonly string[]
  readonly holds: readonly Property[]
  /** Faults that every run of the feature has, besides the random ones. */
  readonly faults?: readonly TimedFault[]
  /** Anomalies that the feature's settings make legal. */
  readonly loses?: 'cleaned records' | 'committed records'
}

interface Load {
  readonly protocol: GroupProtocol
  /** Records per burst. Bursts keep several batches in flight. */
  readonly burst: number
  /** Options that plant a bug in the assignor. */
  readonly planted: { readonly bug?: KafkaBug }
}

/** About 18 records, sent in bursts during the faults. */
const createProducer = (topic: string, burst: number, label = topic) =>
  kafkaProducer({
    topic,
    batchSize: 2,
    records: Array.from({ length: 18 }, (_, index) => ({
      at: ms(1_000 + 280 * (index - (index % burst))) + index,
      value: `${label}.${index}`,
    })),
    ...timeouts,
  })

/** Does not wait for its records, so deposed leaders collect records that they must truncate. */
const createHastyProducer = (topic: string) =>
  kafkaProducer({ topic, acks: 0, records: 30, thinkTime: [0, ms(400)], ...timeouts })

/** Moves the leadership of a partition among these brokers, one every `interval` µs. */
const rotateLeader = (partition: string, interval: number, ...leaders: string[]): KafkaCommand[] =>
  leaders.map((leader, index) => ({ at: ms(1_500) + index * interval, partition, leader }))

const commandsAreRun = eventually(
  'the three commands of each operator are run',
  kafkaAdmin,
  each(({ done }) => done === 3),
)

const features: Record<string, (load: Load) => Feature> = {
  replication: ({ burst }) => ({
    topics: { log: {} },
    clients: {
      // It gives up on batches, which leaves gaps in its sequence numbers.
      impatient: kafkaProducer({
        topic: 'log',
        records: 20,
        retries: 1,
        thinkTime: [0, ms(550)],
        ...timeouts,
      }),
      bursty: createProducer('log', burst),
      reader: kafkaConsumer({ topics: ['log'], ...timeouts }),
      nearby: kafkaConsumer({ topics: ['log'], fetchFrom: 'b3', ...timeouts }),
      operator: kafkaAdmin({
        commands: [
          { at: ms(1_800), partition: 'log-0', leader: 'b2' },
          { at: ms(2_700), partition: 'log-0', replicas: ['b3', 'b2'] },
          { at: ms(4_000), partition: 'log-0', replicas: ['b1', 'b3', 'b2'] },
        ],
      }),
    },
    victims: ['impatient', 'reader'],
    holds: [everySendReturns, commandsAreRun],
  }),
  failovers: ({ burst }) => ({
    topics: { events: {} },
    clients: {
      hasty: createHastyProducer('events'),
      careful: createProducer('events', burst),
      watcher: kafkaConsumer({ topics: ['events'], fetchFrom: 'b1', ...timeouts }),
      rotator: kafkaAdmin({
        commands: rotateLeader(
          'events-0',
          ms(250),
          ...'2121312321213121'.split('').map((n) => `b${n}`),
        ),
      }),
    },
    victims: ['watcher'],
    // b2 is often elected without the latest records, and b3 skips leader epochs.
    faults: [
      at(ms(1_400), delayMessages({ type: 'replicaFetched', to: ['b2'], by: ms(150) })),
      at(ms(1_400), delayMessages({ type: 'metadataFetched', to: ['b3'], by: ms(550) })),
    ],
    holds: [everySendReturns],
  }),
  groups({ protocol, burst, planted }) {
    const member = { topics: ['orders'], group: 'billing', protocol, ...planted, ...timeouts }
    return {
      topics: { orders: { partitions: 3 } },
      clients: {
        shop: createProducer('orders', burst),
        ...cluster(2, kafkaConsumer(member), 'member'),
        guest: kafkaConsumer({ ...member, startAt: ms(2_200), stopAt: ms(4_500) }),
        balancer: kafkaAdmin({ commands: rotateLeader('orders-0', ms(1_300), 'b2', 'b3', 'b1') }),
      },
      victims: ['member1', 'member2'],
      // It is expelled, and returns with an outdated claim and outdated offsets.
      faults: [at(ms(2_800), pause('member1', { lasts: ms(1_500) }))],
      holds: [everySendReturns, groupsConverge, commandsAreRun],
    }
  },
  transactions() {
    const till = {
      topic: 'sales',
      transactions: 6,
      size: 3,
      abortEvery: 3,
      openFor: ms(80),
      thinkTime: [0, ms(300)],
      ...timeouts,
    } as const
    return {
      topics: { sales: { partitions: 2 } },
      clients: {
        till: kafkaTransactionalProducer({ ...till, transactionalId: 'till', startAt: ms(1_200) }),
        successor: kafkaTransactionalProducer({
          ...till,
          transactionalId: 'till',
          startAt: ms(2_500),
        }),
        kiosk: kafkaTransactionalProducer({
          ...till,
          transactionalId: 'kiosk',
          startAt: ms(3_200),
        }),
        // Only the coordinator's timeout can end its transaction.
        stalled: kafkaTransactionalProducer({
          ...till,
          transactionalId: 'stalled',
          startAt: ms(2_000),
          openFor: seconds(60),
        }),
        accountant: kafkaConsumer({ topics: ['sales'], isolation: 'read_committed', ...timeouts }),
      },
      victims: ['till', 'kiosk'],
      // b1 catches up, and restarts while the request to add it to the ISR is in flight.
      faults: [
        at(ms(1_500), pause('b1', { lasts: ms(900) })),
        at(ms(2_350), delayMessages({ type: 'alterPartition', by: ms(1_600), lasts: ms(1_500) })),
        at(ms(2_900), crash('b1', { lasts: ms(10) })),
      ],
      holds: [
        eventually(
          'transactions end',
          kafkaTransactionalProducer,
          each(({ isThrough }, { id }) => isThrough || id === 'stalled'),
        ),
      ],
    }
  },
  pipeline({ protocol, burst }) {
    const pipeline = { from: 'input', to: 'output' }
    const processor = (transactionalId: string) =>
      kafkaProcessor({
        ...pipeline,
        group: 'etl',
        protocol,
        transactionalId,
        openFor: ms(80),
        ...timeouts,
      })
    return {
      topics: { input: { partitions: 2 }, output: {} },
      clients: {
        source: createProducer('input', burst),
        left: processor('left'),
        right: processor('right'),
        sink: kafkaConsumer({ topics: ['output'], isolation: 'read_committed', ...timeouts }),
      },
      victims: ['left', 'right'],
      holds: [everySendReturns, exactlyOnce(pipeline), groupsConverge],
    }
  },
  cleaning: ({ burst }) => ({
    topics: {
      // A tombstone must outlast the longest time for which a reader is cut off.
      table: { cleanupPolicy: 'compact', deleteRetention: seconds(8) },
      recent: { retention: ms(400) },
    },
    clients: {
      editor: kafkaProducer({
        topic: 'table',
        records: Array.from({ length: 24 }, (_, index) => ({
          at: ms(1_000 + 200 * index),
          key: `k${index % 5}`,
          value: index % 3 === 0 ? null : index,
        })),
        ...timeouts,
      }),
      sensor: createProducer('recent', burst),
      cache: kafkaConsumer({ topics: ['table', 'recent'], ...timeouts }),
      straggler: kafkaConsumer({
        topics: ['table'],
        maxPollRecords: 4,
        processing: ms(700),
        ...timeouts,
      }),
      latecomer: kafkaConsumer({ topics: ['table'], startAt: seconds(10), ...timeouts }),
    },
    victims: ['cache'],
    // Retention overtakes a follower and a consumer.
    faults: ['b3', 'cache'].map((node) => at(ms(2_000), pause(node, { lasts: ms(2_200) }))),
    holds: [everySendReturns, readersEndWithLatestValues],
    loses: 'cleaned records',
  }),
  unclean: ({ burst }) => ({
    topics: { metrics: { uncleanLeaderElection: true } },
    clients: {
      probe: kafkaProducer({
        topic: 'metrics',
        acks: 1,
        records: 20,
        linger: ms(50),
        thinkTime: [0, ms(550)],
        ...timeouts,
      }),
      meter: createProducer('metrics', burst),
      dashboard: kafkaConsumer({ topics: ['metrics'], offsetReset: 'latest', ...timeouts }),
    },
    victims: ['probe', 'dashboard'],
    holds: [everySendReturns],
    loses: 'committed records',
  }),
}

/** Messages that carry an epoch or an incarnation, and are harmful if a late copy is believed. */
const echoedTypes = [
  'registerBroker',
  'alterPartition',
  'partitionAltered',
  'writeTxnMarker',
  'txnMarkerWritten',
  'vote',
  'voted',
  'beginQuorumEpoch',
]

/** Omits a generator's faults before `start`, in µs. */
const startAt = (start: number, generator: FaultGenerator): FaultGenerator => ({
  ...generator,
  generate: (random, context) =>
    generator.generate(random, context).filter(({ at }) => at >= start),
})

const brokerPollInterval = ms(100)

/**
 * Crashes a broker until the faults end, and then for ever if every ISR has been large enough
 * without it and it has been fenced ever since. Otherwise it may be the only replica that is known
 * to have all committed records, for which Kafka rightly waits: even a dead broker joins the ISR of
 * a new partition before it is fenced, or after a late heartbeat has unfenced it.
 */
const brokerLoss = faultTrigger('lose a broker', {
  every: brokerPollInterval,
  times: 2,
  onTimer({ memory, random, states, now }) {
    if (memory.broker === undefined) {
      if (!random.chance(1, 15)) return null
      memory.broker = random.pick(['b1', 'b2', 'b3'])
      return crash(memory.broker as string, { lasts: healAt })
    }
    const node = memory.broker as string
    const { role } = states.c1 as KafkaController
    if (role.type !== 'leader') return null
    const partitions = Object.values(role.image.partitions)
    const areIsrsLargeEnough =
      partitions.length > 0 &&
      partitions.every(({ isr, minIsr }) => isr.length >= minIsr && !isr.includes(node))
    const isFenced = role.image.brokers[node]?.isFenced ?? true
    memory.isDispensable = isFenced && (memory.isDispensable === true || areIsrsLargeEnough)
    const isLastPoll = now + brokerPollInterval >= healAt
    return isLastPoll && memory.isDispensable === true && { type: 'crash', node, permanent: true }
  },
})

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    /** Features joined by `+`. */
    feature: 'replication+groups+transactions+pipeline+cleaning',
    protocol: 'cooperative',
    brokers: 3,
    controllers: 1,
    flushMs: 0,
    burst: 6,
    clientFaults: true,
    diskMs: 0,
    /** The delay of a second copy of each message in `echoedTypes`; 0 for none. */
    echoMs: 0,
    lossPercent: 0,
    nemesis: 'chaos',
    faultGapMs: 800,
    /** Time without faults at the start. A cluster that never comes up would test little. */
    calmMs: 1_400,
    /** Adds faults that never end, to one of three controllers or to a broker that no command needs. */
    liveness: false,
  },
  ({
    bug,
    feature,
    protocol,
    brokers,
    controllers,
    flushMs,
    burst,
    nemesis,
    echoMs,
    ...parameters
  }) => {
    const planted = bug === '' ? {} : { bug: bug as KafkaBug }
    const isAssignorBug = bug === 'believes-every-generation' || bug === 'moves-in-one-round'
    const load = {
      protocol: protocol as GroupProtocol,
      burst,
      planted: isAssignorBug ? planted : {},
    }
    const chosen = feature.split('+').map((name) => features[name]!(load))
    const topics = chosen.flatMap((each) => Object.entries(each.topics))
    const kafka = kafkaCluster({
      ...(!isAssignorBug && planted),
      brokers,
      controllers,
      topics: Object.fromEntries(
        topics.map(([name, topic]) => [name, { ...topic, minInsyncReplicas: 2 }]),
      ),
      sessionTimeout: ms(700),
      replicaLagTime: ms(500),
      electionTimeout: ms(500),
      flushInterval: ms(flushMs),
      cleanerInterval: ms(400),
      groupSessionTimeout: seconds(1),
      initialRebalanceDelay: ms(100),
      transactionTimeout: seconds(1),
    })
    const nodes = kafka.servers
    const victims = chosen.flatMap((each) => each.victims)
    const lastFor = [ms(10), ms(1_500)] as const
    // With min ISR 2, a broker may lose unflushed records or its disk only if no other crashes.
    const mayCrash =
      flushMs === 0 ? nodes : nodes.filter((node) => node === 'b1' || node[0] === 'c')
    const every = ms(parameters.faultGapMs)
    const networkFaults: Record<string, FaultGenerator> = {
      partitions: partitions({ nodes, every, lastFor: [ms(300), ms(1_500)] }),
      clogs: clogs({ nodes, every: every / 4, lastFor: [ms(150), ms(700)] }),
      chaos: chaos({
        nodes,
        atMost: 3,
        every,
        lastFor,
        exclude: ['crash'],
        include: ['clockDrift'],
      }),
    }
    const generators = [
      ...(nemesis in networkFaults ? [networkFaults[nemesis]!] : []),
      crashes({
        nodes: mayCrash,
        atMost: 3,
        every: nemesis === 'crashes' ? every : 4 * every,
        downFor: lastFor,
      }),
      ...(flushMs > 0
        ? [crashes({ nodes: ['b1'], every: 4 * every, downFor: lastFor, wipe: percent(30) })]
        : []),
      lateMessages({ every: every / 2, by: [ms(20), ms(1_500)] }),
      ...(parameters.clientFaults
        ? [
            crashes({ nodes: victims, atMost: 2, every: seconds(2), downFor: lastFor }),
            pauses({ nodes: victims, atMost: 2, every: ms(1_200), lastFor: [ms(700), ms(2_000)] }),
          ]
        : []),
    ]
    const needsEveryBroker = flushMs > 0 || /replication|failovers|groups/.test(feature)
    const losesBroker = parameters.liveness && !needsEveryBroker && controllers === 1
    const permanent = [
      permanentFaultsAmong(nodes.filter((node) => node[0] === 'c')),
      ...(losesBroker ? [brokerLoss] : []),
    ]
    const loses = chosen.find((each) => each.loses)?.loses
    const historyChecks = [
      // Cleaning removes records before slow readers get to them.
      intactLogs(
        loses ? { allow: ['lost-write', 'poll-skip', 'int-poll-skip'] } : { drained: true },
      ),
      producerOrder,
      ...(feature === 'cleaning' ? [] : [atomicTransactions]),
    ]
    return {
      title:
        'Kafka keeps its guarantees for random features, sizes and loads, if at most one broker loses data',
      unboundedOutages: true,
      swarm: {
        feature: [
          ...Object.keys(features),
          'failovers',
          'groups',
          'transactions',
          'pipeline',
          'cleaning',
        ],
        protocol: ['eager', 'cooperative', 'kip-848'],
        brokers: [3, 3, 4],
        controllers: [1, 3],
        flushMs: [0, 2_000],
        burst: [1, 6],
        clientFaults: [true, true, false],
        diskMs: [0, 0, 0, 0, 0, 1],
        echoMs: [0, 300, 1_200],
        faultGapMs: [400, 800, 800, 1_200],
        calmMs: [0, 1_400, 1_400, 1_400, 1_400],
        lossPercent: [0, 2],
        nemesis: ['chaos', 'partitions', 'crashes', 'clogs'],
      },
      guidedSwarm: { liveness: [false, true] },
      nodes: Object.assign({}, kafka.nodes, ...chosen.map((each) => each.clients)) as Record<
        string,
        NodeSpec
      >,
      network: {
        latency: uniform(ms(1), ms(8)),
        duplication: percent(parameters.lossPercent),
      },
      storage: { persist: ms(parameters.diskMs) },
      faults: [
        ...generators.map((generator) => startAt(ms(parameters.calmMs), generator)),
        ...chosen.flatMap((each) => each.faults ?? []),
        // As a fault, the loss ends at `healAt`. Lasting loss can fence a broker at any time.
        ...(parameters.lossPercent > 0
          ? [at(0, degrade({ loss: percent(parameters.lossPercent / 4) }))]
          : []),
        // Votes of the first election arrive during the second.
        ...(parameters.calmMs === 0
          ? [at(0, delayMessages({ type: 'voted', by: ms(900), lasts: seconds(1) }))]
          : []),
        ...(echoMs > 0 ? echoedTypes : []).map((type) =>
          at(0, delayMessages({ type, duplicate: true, by: ms(echoMs) })),
        ),
        ...(parameters.liveness ? permanent : []),
      ],
      healAt,
      // A transactional producer may have all its transactions left when the faults end.
      until: seconds(feature.includes('transactions') ? 12 : 11),
      holds: [
        ...kafka.safety,
        // It needs every replica in sync.
        ...(losesBroker ? [] : kafka.liveness),
        ...(loses === 'committed records' ? [] : historyChecks),
        ...new Set(chosen.flatMap((each) => each.holds)),
      ],
      reaches: [sometimes('an ISR shrinks')],
    }
  },
)
