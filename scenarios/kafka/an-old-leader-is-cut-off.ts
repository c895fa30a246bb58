import { at, intactLogs, ms, partition, scenario, seconds, sometimes } from 'lightcone'
import {
  everySendReturns,
  kafka,
  kafkaBroker,
  kafkaConsumer,
  kafkaInvariants,
  kafkaProducer,
  partitionsRecover,
} from 'lightcone/kafka'

export default scenario({
  title: 'A partitioned leader keeps appending, but can neither commit nor shrink its ISR',
  nodes: {
    ...kafka({ topics: { orders: {} }, sessionTimeout: seconds(1), replicaLagTime: ms(600) }),
    near: kafkaProducer({
      topic: 'orders',
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(600), value: 'b' },
      ],
    }),
    far: kafkaProducer({ topic: 'orders', records: [{ at: ms(1_500), value: 'c' }] }),
    consumer: kafkaConsumer({ topics: ['orders'] }),
  },
  faults: [
    at(
      ms(400),
      partition([
        ['b1', 'near'],
        ['c1', 'b2', 'b3', 'far', 'consumer'],
      ]),
    ),
  ],
  healAt: seconds(2),
  until: seconds(5),
  holds: [...kafkaInvariants, intactLogs({ drained: true }), everySendReturns, partitionsRecover],
  reaches: [
    sometimes(
      'two brokers lead',
      kafkaBroker,
      (brokers) =>
        brokers.filter(({ replicas }) => replicas['orders-0']?.role.type === 'leader').length === 2,
    ),
    sometimes('a follower truncates'),
  ],
})
