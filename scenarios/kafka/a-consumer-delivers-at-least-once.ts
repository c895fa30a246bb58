import {
  always,
  at,
  cluster,
  crashes,
  defineNode,
  degrade,
  delayMessages,
  each,
  eventually,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  groupsConverge,
  type KafkaApplicationMessage,
  kafkaCluster,
  kafkaConsumer,
  kafkaProducer,
} from 'lightcone/kafka'

const kafka = kafkaCluster({
  topics: { orders: {} },
  groupSessionTimeout: seconds(1),
  initialRebalanceDelay: 0,
})
const recordCount = 8

interface Application {
  /** The offsets of the records that it has processed, each once. */
  processed: number[]
}

const application = defineNode<Application, KafkaApplicationMessage>('application', {
  initial: () => ({ processed: [] }),
  persistent: ['processed'],
  on: {
    records({ processed }, { partition, records }, ctx) {
      for (const { offset } of records)
        if (processed.includes(offset)) ctx.note('a record arrives again')
        else processed.push(offset)
      ctx.reply({ type: 'recordsProcessed', partition, offset: records.at(-1)!.offset })
    },
  },
})

const member = kafkaConsumer({
  topics: ['orders'],
  group: 'billing',
  deliverTo: 'app',
  maxPollRecords: 1,
})

export default scenario({
  title: 'A group delivers every record to a node, despite lost deliveries and late replies',
  nodes: {
    ...kafka.nodes,
    shop: kafkaProducer({ topic: 'orders', records: recordCount, thinkTime: [ms(200), ms(600)] }),
    ...cluster(2, member, 'member'),
    app: application(),
  },
  faults: [
    at(0, degrade({ loss: percent(40) }, { to: ['app'] })),
    // The copy of a reply arrives while the consumer waits for the reply to a later batch.
    at(0, delayMessages({ type: 'recordsProcessed', duplicate: true, by: ms(700) })),
    crashes({
      nodes: ['member1', 'member2', 'app'],
      atMost: 2,
      every: seconds(2),
      downFor: [ms(10), ms(500)],
    }),
  ],
  healAt: seconds(5),
  until: seconds(9),
  holds: [
    ...kafka.safety,
    groupsConverge,
    always(
      'no record is skipped',
      application,
      each(
        ({ processed }) =>
          processed.every((offset, index) => offset === index) ||
          `it has processed the offsets ${processed.join(', ')}`,
      ),
    ),
    eventually(
      'every record is processed',
      application,
      each(({ processed }) => processed.length === recordCount),
    ),
  ],
  reaches: [sometimes('a record arrives again')],
})
