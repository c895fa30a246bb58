import {
  chaos,
  cluster,
  crashes,
  intactLogs,
  lateMessages,
  ms,
  type NodeSpec,
  type Property,
  partitions,
  pauses,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  atomicTransactions,
  everySendReturns,
  everyTransactionEnds,
  exactlyOnce,
  type GroupProtocol,
  groupsConverge,
  type KafkaBug,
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

const timeouts = { requestTimeout: ms(600), retryBackoff: ms(30) }

/** A feature of Kafka, with the topics and clients that exercise it. */
interface Feature {
  readonly topics: Record<string, TopicOptions>
  readonly clients: Record<string, NodeSpec>
  /** The clients that may crash and pause. */
  readonly victims: readonly string[]
  readonly holds: readonly Property[]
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
      at: ms(300 + 170 * (index - (index % burst))) + index,
      value: `${label}.${index}`,
    })),
    ...timeouts,
  })

const features: Record<string, (load: Load) => Feature> = {
  replication: ({ burst }) => ({
    topics: { log: {} },
    clients: {
      steady: kafkaProducer({ topic: 'log', records: 20, thinkTime: [0, ms(350)], ...timeouts }),
      bursty: createProducer('log', burst),
      reader: kafkaConsumer({ topics: ['log'], ...timeouts }),
      nearby: kafkaConsumer({ topics: ['log'], fetchFrom: 'b3', ...timeouts }),
      operator: kafkaAdmin({
        commands: [
          { at: ms(1_000), partition: 'log-0', leader: 'b2' },
          { at: ms(1_700), partition: 'log-0', replicas: ['b3', 'b2'] },
          { at: ms(2_400), partition: 'log-0', replicas: ['b1', 'b3', 'b2'] },
        ],
      }),
    },
    victims: ['steady', 'reader'],
    holds: [everySendReturns],
  }),
  groups({ protocol, burst, planted }) {
    const member = { topics: ['orders'], group: 'billing', protocol, ...planted, ...timeouts }
    return {
      topics: { orders: { partitions: 3 } },
      clients: {
        shop: createProducer('orders', burst),
        ...cluster(2, kafkaConsumer(member), 'member'),
        guest: kafkaConsumer({ ...member, startAt: ms(1_200), stopAt: ms(2_800) }),
      },
      victims: ['member1', 'member2'],
      holds: [everySendReturns, groupsConverge],
    }
  },
  transactions() {
    const till = {
      topic: 'sales',
      transactions: 6,
      size: 3,
      abortEvery: 3,
      openFor: ms(80),
      ...timeouts,
    }
    return {
      topics: { sales: { partitions: 2 } },
      clients: {
        till: kafkaTransactionalProducer({ ...till, transactionalId: 'till' }),
        successor: kafkaTransactionalProducer({
          ...till,
          transactionalId: 'till',
          startAt: ms(1_300),
        }),
        kiosk: kafkaTransactionalProducer({ ...till, transactionalId: 'kiosk' }),
        accountant: kafkaConsumer({ topics: ['sales'], isolation: 'read_committed', ...timeouts }),
      },
      victims: ['till', 'kiosk'],
      holds: [everyTransactionEnds],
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
          at: ms(140 * index),
          key: `k${index % 5}`,
          value: index % 3 === 0 ? null : index,
        })),
        ...timeouts,
      }),
      sensor: createProducer('recent', burst),
      cache: kafkaConsumer({ topics: ['table', 'recent'], ...timeouts }),
      straggler: kafkaConsumer({
        topics: ['table'],
        maxPollRecords: 3,
        processing: ms(700),
        ...timeouts,
      }),
      latecomer: kafkaConsumer({ topics: ['table'], startAt: seconds(7), ...timeouts }),
    },
    victims: ['cache'],
    holds: [everySendReturns, readersEndWithLatestValues],
  }),
}

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    feature: 'all',
    protocol: 'cooperative',
    brokers: 3,
    controllers: 1,
    flushMs: 0,
    burst: 6,
    clientFaults: true,
    diskMs: 0,
    lossPercent: 0,
    nemesis: 'chaos',
  },
  ({ bug, feature, protocol, brokers, controllers, flushMs, burst, nemesis, ...parameters }) => {
    const planted = bug === '' ? {} : { bug: bug as KafkaBug }
    const isAssignorBug = bug === 'believes-every-generation' || bug === 'moves-in-one-round'
    const load = {
      protocol: protocol as GroupProtocol,
      burst,
      planted: isAssignorBug ? planted : {},
    }
    const names = feature === 'all' ? Object.keys(features) : [feature]
    const chosen = names.map((name) => features[name]!(load))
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
      cleanerInterval: ms(700),
      groupSessionTimeout: seconds(1),
      initialRebalanceDelay: ms(100),
      transactionTimeout: seconds(1),
    })
    const nodes = kafka.servers
    const victims = chosen.flatMap((each) => each.victims)
    const lastFor = [ms(10), ms(1_500)] as const
    // With min ISR 2 only one replica may lose records, be they unflushed or its whole disk.
    const mayCrash =
      flushMs === 0 ? nodes : nodes.filter((node) => node === 'b1' || node[0] === 'c')
    const cleans = names.includes('cleaning')
    return {
      title:
        'Kafka keeps its guarantees for random features, sizes and loads, under chaos and late messages',
      swarm: {
        feature: [...Object.keys(features), 'replication', 'replication', 'groups'],
        protocol: ['eager', 'cooperative', 'cooperative', 'kip-848'],
        brokers: [3, 3, 4],
        controllers: [1, 1, 3],
        flushMs: [0, 2_000],
        burst: [1, 6],
        clientFaults: [true, false],
        diskMs: [0, 0, 0, 0, 0, 1],
        lossPercent: [0, 2],
        nemesis: ['chaos', 'partitions', 'crashes'],
      },
      nodes: Object.assign({}, kafka.nodes, ...chosen.map((each) => each.clients)) as Record<
        string,
        NodeSpec
      >,
      network: {
        latency: uniform(ms(1), ms(8)),
        loss: percent(parameters.lossPercent / 4),
        duplication: percent(parameters.lossPercent),
      },
      storage: { persist: ms(parameters.diskMs) },
      faults: [
        nemesis === 'partitions'
          ? partitions({ nodes, every: ms(300), lastFor: [ms(300), ms(1_500)] })
          : chaos({
              nodes,
              atMost: 3,
              every: ms(400),
              lastFor,
              exclude: ['crash'],
              include: ['clockDrift'],
            }),
        crashes({
          nodes: mayCrash,
          atMost: 3,
          every: ms(nemesis === 'crashes' ? 400 : 1_500),
          downFor: lastFor,
        }),
        ...(flushMs > 0
          ? [crashes({ nodes: ['b1'], every: seconds(2), downFor: lastFor, wipe: percent(30) })]
          : []),
        lateMessages({ every: ms(100), by: [ms(20), ms(1_500)] }),
        ...(parameters.clientFaults
          ? [
              crashes({ nodes: victims, every: ms(1_500), downFor: lastFor }),
              pauses({ nodes: victims, every: ms(1_000), lastFor: [ms(300), ms(2_000)] }),
            ]
          : []),
      ],
      healAt: seconds(4),
      until: seconds(10),
      holds: [
        ...kafka.safety,
        ...kafka.liveness,
        // Cleaning removes records before slow readers get to them.
        intactLogs(
          cleans ? { allow: ['lost-write', 'poll-skip', 'int-poll-skip'] } : { drained: true },
        ),
        producerOrder,
        ...(feature === 'cleaning' ? [] : [atomicTransactions]),
        ...new Set(chosen.flatMap((each) => each.holds)),
      ],
      reaches: [sometimes('an ISR shrinks')],
    }
  },
)
