import { at, clog, constant, ms, scenario, seconds } from 'lightcone'
import { kafka, kafkaAdmin, kafkaProducer, logMatching } from 'lightcone/kafka'

export default scenario({
  title:
    'A follower misses the epoch in which another broker led, and keeps what its leader dropped then',
  nodes: {
    ...kafka({ topics: { orders: {} }, bug: 'truncates-for-new-leaders-only' }),
    producer: kafkaProducer({
      topic: 'orders',
      acks: 1,
      retryBackoff: ms(10),
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(600), value: 'b' },
        { at: ms(900), value: 'c' },
      ],
    }),
    operator: kafkaAdmin({
      commands: [
        { at: ms(550), partition: 'orders-0', leader: 'b3' },
        { at: ms(750), partition: 'orders-0', leader: 'b1' },
      ],
    }),
  },
  network: { latency: constant(ms(2)) },
  faults: [
    at(ms(150), clog(['b1'], ['b3'], { lasts: ms(430) })),
    at(ms(150), clog(['b2'], ['c1'], { lasts: ms(650) })),
  ],
  until: seconds(1),
  violates: [logMatching],
})
