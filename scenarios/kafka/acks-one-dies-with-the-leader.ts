import { at, crash, intactLogs, ms, partitionOneWay, scenario, seconds } from 'lightcone'
import { kafka, kafkaConsumer, kafkaInvariants, kafkaProducer } from 'lightcone/kafka'

export default scenario({
  title:
    'The leader dies with unreplicated records: with acks=1 they were acknowledged, and are lost',
  nodes: {
    ...kafka({ topics: { orders: { minInsyncReplicas: 2 } }, sessionTimeout: seconds(1) }),
    producer: kafkaProducer({
      topic: 'orders',
      acks: 1,
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(400), value: 'b' },
        { at: ms(2_000), value: 'c' },
        { at: ms(2_100), value: 'd' },
      ],
    }),
    consumer: kafkaConsumer({ topics: ['orders'] }),
  },
  faults: [at(ms(350), partitionOneWay(['b1'], ['b2', 'b3'])), at(ms(500), crash('b1'))],
  until: seconds(4),
  // The records were never committed, so the replication invariants still hold.
  holds: kafkaInvariants,
  violates: [intactLogs()],
})
