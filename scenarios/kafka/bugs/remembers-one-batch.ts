import { at, constant, degrade, intactLogs, ms, scenario } from 'lightcone'
import { kafka, kafkaConsumer, kafkaProducer, producerOrder } from 'lightcone/kafka'

export default scenario({
  title:
    'A batch is retried after the next one arrived: the broker has forgotten it and appends it again in a new epoch',
  nodes: {
    ...kafka({ brokers: 1, topics: { orders: {} }, bug: 'remembers-one-batch' }),
    producer: kafkaProducer({
      topic: 'orders',
      requestTimeout: ms(50),
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(300), value: 'b' },
        { at: ms(400), value: 'c' },
      ],
    }),
    consumer: kafkaConsumer({ topics: ['orders'] }),
  },
  faults: [
    at(
      ms(250),
      degrade({ latency: constant(ms(80)) }, { from: ['b1'], to: ['producer'], lasts: ms(100) }),
    ),
  ],
  until: ms(700),
  violates: [intactLogs(), producerOrder],
})
