import { expect, it } from 'vitest'
import {
  at,
  cluster,
  crash,
  crashes,
  defineNode,
  degrade,
  isolate,
  ms,
  part,
  percent,
  scenario,
  seconds,
  simulate,
} from '../../../../src/engine.ts'
import {
  everySendReturns,
  everyTransactionEnds,
  groupsConverge,
  type KafkaApplicationMessage,
  kafkaCluster,
  kafkaConsumer,
  kafkaProducer,
  kafkaTransactionalProducer,
  oneControllerAnEpoch,
  oneOwnerForEachPartition,
  partitionsRecover,
} from '../../../../src/entries/kafka.ts'

const { nodes, safety } = kafkaCluster({ topics: { orders: {} }, initialRebalanceDelay: 0 })
const shop = kafkaProducer({ topic: 'orders', records: 5, thinkTime: [ms(200), ms(200)] })
const topics = ['orders']

it('delivered records are resent until they are processed', () => {
  const offsets = new Set<number>()
  const application = defineNode<object, KafkaApplicationMessage>('application', {
    initial: () => ({}),
    on: {
      records(_state, { partition, records }, ctx) {
        for (const { offset } of records) offsets.add(offset)
        ctx.reply({ type: 'recordsProcessed', partition, offset: records.at(-1)!.offset })
      },
    },
  })
  const consumer = kafkaConsumer({ topics, group: 'g', deliverTo: 'application' })
  const lossy = scenario({
    title: 'A lossy link to the application',
    nodes: { ...nodes, shop, consumer, application: application() },
    faults: [at(0, degrade({ loss: percent(100) }, { to: ['application'], lasts: seconds(3) }))],
    until: seconds(8),
  })
  expect(simulate(lossy, { seed: 1 }).violations).toEqual([])
  expect([...offsets]).toEqual([0, 1, 2, 3, 4])
})

it('deliverTo refuses manualAck: false', () => {
  expect(() => kafkaConsumer({ topics, deliverTo: 'application', manualAck: false })).toThrow(
    expect.objectContaining({ code: 'invalid-value' }),
  )
})

it('records that were not processed before a crash are delivered again', () => {
  const offsets: number[] = []
  const inbox = part('inbox', kafkaConsumer, {
    options: () => ({ topics, group: 'g', manualAck: true }),
    answered(_state, { records }: { records: { offset: number }[] }) {
      offsets.push(records[0]!.offset)
    },
  })
  const application = defineNode<object, never>('application', {
    initial: () => ({}),
    parts: [inbox],
  })
  const crashing = scenario({
    title: 'An application that acknowledges nothing',
    nodes: {
      ...kafkaCluster({ topics: { orders: {} }, groupSessionTimeout: seconds(1) }).nodes,
      shop,
      application: application(),
    },
    faults: [at(seconds(6), crash('application', { lasts: 1 }))],
    until: seconds(12),
  })
  simulate(crashing, { seed: 1 })
  expect(offsets).toEqual([0, 0])
})

it('two consumers in one node both get every record of a partition', () => {
  const counts = { a: 0, b: 0 }
  const parts = (['a', 'b'] as const).map((group) =>
    part(group, kafkaConsumer, {
      options: () => ({ topics, group }),
      answered(_state, { records }: { records: unknown[] }) {
        counts[group] += records.length
      },
    }),
  )
  const application = defineNode<object, never>('application', { initial: () => ({}), parts })
  const shared = scenario({
    title: 'Two groups in one node',
    nodes: { ...nodes, shop, application: application() },
    until: seconds(4),
    holds: [...safety, groupsConverge],
  })
  expect(simulate(shared, { seed: 1 }).violations).toEqual([])
  expect(counts).toEqual({ a: 5, b: 5 })
})

it('a part and a node that own the same partition are detected', () => {
  const options = {
    topics,
    group: 'g',
    protocol: 'cooperative',
    bug: 'moves-in-one-round',
  } as const
  const inbox = part('inbox', kafkaConsumer, { options: () => options })
  const application = defineNode<object, never>('application', {
    initial: () => ({}),
    parts: [inbox],
  })
  const mixed = scenario({
    title: 'A group of a part and a node',
    nodes: {
      ...kafkaCluster({ topics: { orders: { partitions: 2 } }, initialRebalanceDelay: 0 }).nodes,
      application: application(),
      member: kafkaConsumer({ ...options, startAt: seconds(1) }),
    },
    until: seconds(8),
    holds: [oneOwnerForEachPartition],
  })
  expect([1, 2, 3, 4, 5, 6].some((seed) => simulate(mixed, { seed }).verdict === 'violated')).toBe(
    true,
  )
})

it('a fault generator crashes the consumers that it names', () => {
  const named = scenario({
    title: 'Members crash',
    nodes: { ...nodes, ...cluster(2, kafkaConsumer({ topics }), 'member') },
    faults: [crashes({ nodes: ['member1'], every: ms(300), downFor: [1, 1] })],
    until: seconds(3),
  })
  const assignments = simulate(named, { seed: 1 }).history.map(({ process }) => process)
  expect(assignments.filter((process) => process === 'member1').length).toBeGreaterThan(2)
  expect(assignments.filter((process) => process === 'member2')).toHaveLength(2)
})

it('with unclean elections, safety does not claim that committed records survive', () => {
  const unclean = kafkaCluster({ topics: { orders: { uncleanLeaderElection: true } } })
  expect(unclean.safety).toContain(oneControllerAnEpoch)
  expect(unclean.safety.map(({ name }) => name)).not.toContain('leader completeness')
})

it.each([everySendReturns, everyTransactionEnds, groupsConverge, partitionsRecover])(
  '$name fails if the only replica is cut off',
  (property) => {
    const stuck = scenario({
      title: 'The only broker is cut off',
      nodes: {
        ...kafkaCluster({ topics: { orders: {} }, brokers: 1 }).nodes,
        shop,
        till: kafkaTransactionalProducer({ topic: 'orders', transactionalId: 'till' }),
        member: kafkaConsumer({ topics, group: 'g' }),
      },
      faults: [at(0, isolate('b1'))],
      until: seconds(3),
      holds: [property],
    })
    expect(simulate(stuck, { seed: 1 }).violations).toMatchObject([{ property: property.name }])
  },
)
