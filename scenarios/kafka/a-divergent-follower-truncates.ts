import { at, clog, intactLogs, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  everySendReturns,
  kafka,
  kafkaAdmin,
  kafkaConsumer,
  kafkaInvariants,
  kafkaProducer,
  partitionsRecover,
} from 'lightcone/kafka'

export default scenario({
  title:
    'A former leader has a record that the new leader lacks: it learns where its epoch ends and truncates',
  nodes: {
    ...kafka({ topics: { orders: { minInsyncReplicas: 2 } } }),
    producer: kafkaProducer({
      topic: 'orders',
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(400), value: 'b' },
        { at: ms(600), value: 'c' },
      ],
    }),
    consumer: kafkaConsumer({ topics: ['orders'] }),
    operator: kafkaAdmin({ commands: [{ at: ms(500), partition: 'orders-0', leader: 'b2' }] }),
  },
  faults: [at(ms(300), clog(['b1'], ['b2', 'b3'], { lasts: ms(500) }))],
  until: seconds(2),
  holds: [...kafkaInvariants, intactLogs({ drained: true }), everySendReturns, partitionsRecover],
  reaches: [sometimes('a follower truncates')],
})
