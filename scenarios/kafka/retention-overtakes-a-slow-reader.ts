import { at, crash, intactLogs, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  kafka,
  kafkaConsumer,
  kafkaInvariants,
  kafkaProducer,
  partitionsRecover,
} from 'lightcone/kafka'

export default scenario({
  title: 'A consumer and a follower fall behind the retention period and resume after the gap',
  nodes: {
    ...kafka({
      brokers: 2,
      topics: { orders: { retention: ms(400) } },
      sessionTimeout: ms(500),
      cleanerInterval: ms(300),
    }),
    producer: kafkaProducer({
      topic: 'orders',
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(400), value: 'b' },
        { at: ms(500), value: 'c' },
        { at: ms(1_700), value: 'd' },
      ],
    }),
    consumer: kafkaConsumer({ topics: ['orders'], processing: ms(1_200) }),
  },
  faults: [at(ms(300), crash('b2', { lasts: seconds(1) }))],
  until: seconds(2),
  holds: [...kafkaInvariants, partitionsRecover],
  violates: [intactLogs()],
  reaches: [
    sometimes("a consumer's offset is out of range"),
    sometimes('a follower is behind all that is retained'),
  ],
})
