import { intactLogs, ms, scenario, seconds } from 'lightcone'
import {
  atomicTransactions,
  kafka,
  kafkaConsumer,
  kafkaTransactionalProducer,
} from 'lightcone/kafka'

const producerOptions = {
  topic: 'orders',
  transactionalId: 'till',
  thinkTime: [ms(50), ms(50)],
} as const

export default scenario({
  title:
    "A zombie's open transaction commits with its successor's, half of which is dropped as a duplicate",
  nodes: {
    ...kafka({ brokers: 1, topics: { orders: { partitions: 2 } }, bug: 'hands-out-the-old-epoch' }),
    zombie: kafkaTransactionalProducer({
      ...producerOptions,
      transactions: 1,
      size: 1,
      openFor: ms(500),
    }),
    successor: kafkaTransactionalProducer({
      ...producerOptions,
      transactions: 2,
      startAt: ms(500),
    }),
    consumer: kafkaConsumer({ topics: ['orders'], isolation: 'read_committed' }),
  },
  until: seconds(1),
  violates: [atomicTransactions, intactLogs()],
})
