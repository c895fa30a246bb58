import { at, crash, intactLogs, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  everySendReturns,
  kafka,
  kafkaConsumer,
  kafkaInvariants,
  kafkaProducer,
} from 'lightcone/kafka'

export default scenario({
  title: 'The ISR shrinks below min.insync.replicas: writes are refused, and reads go on',
  nodes: {
    ...kafka({ topics: { orders: { minInsyncReplicas: 2 } }, sessionTimeout: ms(500) }),
    producer: kafkaProducer({
      topic: 'orders',
      retries: 0,
      records: [
        { at: ms(200), value: 'three' },
        { at: ms(1_000), value: 'two' },
        { at: ms(2_000), value: 'one' },
      ],
    }),
    consumer: kafkaConsumer({ topics: ['orders'], startAt: seconds(2), retryBackoff: ms(10) }),
  },
  faults: [at(ms(300), crash('b3')), at(ms(1_200), crash('b2'))],
  until: seconds(3),
  holds: [...kafkaInvariants, intactLogs(), everySendReturns],
  reaches: [
    sometimes('a write finds too few replicas in sync'),
    sometimes(
      'the last replica serves what is committed',
      kafkaConsumer,
      ([consumer]) => consumer!.consumed === 2,
    ),
  ],
})
