import { intactLogs, ms, scenario } from 'lightcone'
import { kafka, kafkaConsumer, kafkaTransactionalProducer } from 'lightcone/kafka'

export default scenario({
  title:
    'A consumer of committed records gets those of an open transaction, which then aborts (G1a)',
  nodes: {
    ...kafka({ brokers: 1, topics: { orders: {} }, bug: 'reads-up-to-the-watermark' }),
    producer: kafkaTransactionalProducer({
      topic: 'orders',
      transactionalId: 'till',
      transactions: 1,
      abortEvery: 1,
    }),
    consumer: kafkaConsumer({ topics: ['orders'], isolation: 'read_committed' }),
  },
  until: ms(700),
  violates: [intactLogs()],
})
