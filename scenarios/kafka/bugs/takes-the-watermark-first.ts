import { at, clog, ms, scenario, seconds } from 'lightcone'
import { kafka, kafkaConsumer, kafkaProducer, readConsistency } from 'lightcone/kafka'

export default scenario({
  title:
    "A former leader applies its successor's watermark to its own log and serves an uncommitted record",
  nodes: {
    ...kafka({
      brokers: 2,
      topics: { orders: {} },
      sessionTimeout: ms(500),
      bug: 'takes-the-watermark-first',
    }),
    near: kafkaProducer({ topic: 'orders', acks: 1, records: [{ at: ms(200), value: 'a' }] }),
    far: kafkaProducer({
      topic: 'orders',
      retryBackoff: ms(10),
      records: [{ at: ms(700), value: 'b' }],
    }),
    consumer: kafkaConsumer({ topics: ['orders'], fetchFrom: 'b1' }),
  },
  faults: [
    at(ms(150), clog(['c1'], ['b1'], { lasts: ms(750) })),
    at(ms(150), clog(['b1'], ['b2', 'c1', 'far'], { lasts: ms(750) })),
  ],
  until: seconds(1),
  violates: [readConsistency],
})
