import { at, ms, partitionOneWay, scenario } from 'lightcone'
import { kafka, kafkaAdmin, kafkaProducer, leaderCompleteness } from 'lightcone/kafka'

export default scenario({
  title:
    'A follower drops a record that it does not know to be committed, and leads before it has it again',
  nodes: {
    ...kafka({ topics: { orders: {} }, bug: 'truncates-to-its-watermark' }),
    producer: kafkaProducer({ topic: 'orders', records: [{ at: ms(200), value: 'a' }] }),
    operator: kafkaAdmin({
      commands: [
        { at: ms(300), partition: 'orders-0', leader: 'b2' },
        { at: ms(400), partition: 'orders-0', leader: 'b3' },
      ],
    }),
  },
  faults: [at(ms(250), partitionOneWay(['b2'], ['b3']))],
  until: ms(500),
  violates: [leaderCompleteness],
})
