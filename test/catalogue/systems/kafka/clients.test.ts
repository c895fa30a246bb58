import {
  always,
  at,
  crash,
  defineNode,
  intactLogs,
  ms,
  type Scenario,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import {
  everySendReturns,
  everyTransactionEnds,
  exactlyOnce,
  groupsConverge,
  type KafkaApplicationMessage,
  kafka,
  kafkaAdmin,
  kafkaConsumer,
  kafkaProcessor,
  kafkaProducer,
  kafkaTransactionalProducer,
  partitionsRecover,
} from 'lightcone/kafka'
import { expect, it } from 'vitest'

const topic = 'orders'
const topics = [topic]
const servers = kafka({
  brokers: 1,
  topics: { orders: {}, invoices: {} },
  initialRebalanceDelay: 0,
  transactionTimeout: ms(500),
})

function run(
  clients: Scenario['nodes'],
  rest: Partial<Pick<Scenario, 'holds' | 'violates' | 'faults'>> = {},
) {
  const nodes: Scenario['nodes'] = { ...servers, ...clients }
  return simulate(scenario({ title: 'Clients', nodes, until: seconds(2), ...rest }), { seed: 1 })
}

/** The number of records that each consumer has read at the end. */
function consumed(clients: Scenario['nodes']): number[] {
  let counts: number[] = []
  const counting = always('counted', kafkaConsumer, (states) => {
    counts = states.map((state) => state.consumed)
    return true
  })
  run(clients, { holds: [counting] })
  return counts
}

const producer = kafkaProducer({
  topic,
  records: [200, 300, 1_500].map((time) => ({ at: ms(time), value: time })),
})

it.each(['eager', 'cooperative', 'kip-848'] as const)(
  'a member (%s) resumes from the offsets committed by the member that left',
  (protocol) => {
    const member = { topics, group: 'billing', protocol }
    expect(
      consumed({
        producer,
        first: kafkaConsumer({ ...member, stopAt: ms(800) }),
        second: kafkaConsumer({ ...member, startAt: seconds(1) }),
      }),
    ).toEqual([2, 1])
  },
)

it('a consumer that starts at the latest offset gets only later records', () => {
  expect(
    consumed({
      producer,
      reader: kafkaConsumer({ topics, offsetReset: 'latest', startAt: seconds(1) }),
    }),
  ).toEqual([1])
})

it('a transaction that stays open is aborted, and only read_committed skips its records', () => {
  const till = kafkaTransactionalProducer({
    topic,
    transactionalId: 'till',
    transactions: 1,
    openFor: seconds(5),
  })
  expect(
    consumed({
      producer,
      till,
      all: kafkaConsumer({ topics }),
      committed: kafkaConsumer({ topics, isolation: 'read_committed' }),
    }),
  ).toEqual([5, 3])
})

it('an application node sends through a producer and receives from a consumer', () => {
  const heard: unknown[] = []
  const shop = defineNode<object, KafkaApplicationMessage>('shop', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.send('producer', { type: 'send', key: 'ada', value: 7 }),
    on: {
      sent: (_state, message) => heard.unshift(message),
      records(_state, message, ctx) {
        heard.push(message)
        const { partition, records } = message
        ctx.reply({ type: 'recordsProcessed', partition, offset: records.at(-1)!.offset })
      },
    },
  })
  run({
    shop: shop(),
    producer: kafkaProducer({ topic, records: 0 }),
    reader: kafkaConsumer({ topics, deliverTo: 'shop' }),
  })
  expect(heard).toMatchObject([
    { partition: 'orders-0', offset: 0 },
    { records: [{ offset: 0, key: 'ada', value: 7 }] },
  ])
})

const pipeline = { from: topic, to: 'invoices' }
const processor = (group: string) => kafkaProcessor({ ...pipeline, group, transactionalId: group })

it('processors of two groups make each result twice, which exactlyOnce finds', () => {
  const { violations } = run(
    {
      producer,
      a: processor('a'),
      b: processor('b'),
      reader: kafkaConsumer({ topics: ['invoices'] }),
    },
    { holds: [exactlyOnce(pipeline)] },
  )
  expect(violations[0]?.message).toMatch(
    /should produce 200, which was read at \d of invoices-0 and \d/,
  )
})

it('unread records are a violation at the end of a run, but not in one that is cut short', () => {
  const violates = [exactlyOnce(pipeline), intactLogs({ drained: true })]
  const unread = scenario({
    title: 'Nobody reads',
    nodes: { ...servers, producer },
    until: seconds(2),
    violates,
  })
  expect(
    [1, 2].map((end) => simulate(unread, { seed: 1, until: seconds(end) }).violations.length),
  ).toEqual([0, 2])
})

it('without a broker, no liveness property holds', () => {
  const violates = [everySendReturns, everyTransactionEnds, partitionsRecover, groupsConverge]
  const clients = {
    producer,
    till: kafkaTransactionalProducer({ topic, transactionalId: 'till' }),
    reader: kafkaConsumer({ topics, group: 'billing' }),
  }
  const { violations } = run(clients, {
    violates,
    holds: [intactLogs()],
    faults: [at(ms(50), crash('b1'))],
  })
  expect(violations.map(({ property }) => property)).toEqual(violates.map(({ name }) => name))
})

it.each<[string, () => unknown]>([
  [
    'kafka({ topics }) to be topics by their names, such as { orders: { partitions: 3 } }, got nothing.',
    () => kafka(undefined as never),
  ],
  [
    "Unknown option 'minIsr' in the topic 'orders'.",
    () => kafka({ topics: { orders: { minIsr: 2 } as never } }),
  ],
  ['at most its 3 replicas, got 4', () => kafka({ topics: { orders: { minInsyncReplicas: 4 } } })],
  ['at most its 3 brokers, got 5', () => kafka({ topics: { orders: { replicationFactor: 5 } } })],
  [
    "the name of a topic to be a name that begins with a letter and has letters, digits, '.', '_' and '-', got 'my orders'.",
    () => kafka({ topics: { 'my orders': {} } }),
  ],
  ['at least fetchWait (500 ms)', () => kafka({ topics: { orders: {} }, replicaLagTime: ms(10) })],
  [
    'kafkaProducer({ acks }) to be one of 0, 1, all, got -1.',
    () => kafkaProducer({ topic, acks: -1 as never }),
  ],
  ["idempotence to have acks: 'all'", () => kafkaProducer({ topic, acks: 1, idempotence: true })],
  ['to have a group', () => kafkaConsumer({ topics, protocol: 'eager' })],
  [
    'either replicas or a leader',
    () => kafkaAdmin({ commands: [{ at: 0, partition: 'orders-0' }] }),
  ],
])('an invalid option is reported: %s', (message, make) => {
  expect(make).toThrow(message)
})

it.each<[string, Scenario['nodes']]>([
  ["(orders, invoices), got 'order'", { reader: kafkaConsumer({ topics: ['order'] }) }],
  ["to the cluster, got 'c1'", { c1: producer }],
  [
    "(orders-0, invoices-0), got 'orders-1'",
    { operator: kafkaAdmin({ commands: [{ at: 0, partition: 'orders-1', leader: 'b1' }] }) },
  ],
  [
    'to have one protocol',
    {
      a: kafkaConsumer({ topics, group: 'g' }),
      b: kafkaConsumer({ topics, group: 'g', protocol: 'kip-848' }),
    },
  ],
])('a client that does not fit its cluster is reported: %s', (message, clients) => {
  expect(run(clients).violations[0]?.message).toContain(message)
})
