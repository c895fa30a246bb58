import { at, clog, intactLogs, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  everySendReturns,
  kafka,
  kafkaConsumer,
  kafkaProducer,
  producerOrder,
} from 'lightcone/kafka'

export default scenario({ idempotence: true }, ({ idempotence }) => ({
  title:
    'Acknowledgements are delayed and batches are retried: the leader deduplicates them by sequence number',
  nodes: {
    ...kafka({ topics: { orders: {} } }),
    producer: kafkaProducer({
      topic: 'orders',
      idempotence,
      requestTimeout: ms(100),
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(400), value: 'b' },
        { at: ms(410), value: 'c' },
      ],
    }),
    consumer: kafkaConsumer({ topics: ['orders'] }),
  },
  faults: [at(ms(350), clog(['b1'], ['producer'], { lasts: ms(200) }))],
  until: seconds(1),
  holds: [intactLogs({ drained: true }), producerOrder, everySendReturns],
  reaches: [sometimes('a batch comes again')],
}))
