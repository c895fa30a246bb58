import { at, crash, intactLogs, ms, partitionOneWay, scenario, seconds, sometimes } from 'lightcone'
import {
  everySendReturns,
  kafka,
  kafkaConsumer,
  kafkaInvariants,
  kafkaProducer,
  partitionsRecover,
} from 'lightcone/kafka'

export default scenario({
  title:
    'The leader dies with unreplicated records: with acks=all they were not acknowledged, and are resent',
  nodes: {
    ...kafka({ topics: { orders: { minInsyncReplicas: 2 } }, sessionTimeout: seconds(1) }),
    producer: kafkaProducer({
      topic: 'orders',
      acks: 'all',
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(400), value: 'b' },
        { at: ms(2_000), value: 'c' },
        { at: ms(2_100), value: 'd' },
      ],
    }),
    consumer: kafkaConsumer({ topics: ['orders'] }),
  },
  faults: [
    at(ms(350), partitionOneWay(['b1'], ['b2', 'b3'], { lasts: ms(200) })),
    at(ms(500), crash('b1', { lasts: ms(500) })),
  ],
  until: seconds(4),
  holds: [...kafkaInvariants, intactLogs({ drained: true }), everySendReturns, partitionsRecover],
  reaches: [
    sometimes('a replica in sync is elected'),
    sometimes('a broker has lost the tail of a log'),
  ],
})
