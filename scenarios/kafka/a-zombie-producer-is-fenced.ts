import { intactLogs, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  atomicTransactions,
  everyTransactionEnds,
  kafka,
  kafkaConsumer,
  kafkaTransactionalProducer,
  partitionsRecover,
} from 'lightcone/kafka'

const producerOptions = {
  topic: 'orders',
  transactionalId: 'till',
  transactions: 1,
  thinkTime: [0, 0],
} as const

export default scenario({
  title:
    'A producer stalls in a transaction and is replaced: what it wrote is aborted, and it can no longer commit',
  nodes: {
    ...kafka({ topics: { orders: { partitions: 2 } } }),
    zombie: kafkaTransactionalProducer({ ...producerOptions, openFor: seconds(1) }),
    successor: kafkaTransactionalProducer({ ...producerOptions, startAt: ms(800) }),
    consumer: kafkaConsumer({ topics: ['orders'], isolation: 'read_committed' }),
  },
  until: seconds(2),
  holds: [
    intactLogs({ drained: true }),
    atomicTransactions,
    everyTransactionEnds,
    partitionsRecover,
  ],
  reaches: [sometimes('a zombie is fenced'), sometimes('a transaction commits')],
})
