import { at, constant, ms, partitionOneWay, scenario } from 'lightcone'
import { kafka, kafkaAdmin, kafkaProducer, leaderCandidateCompleteness } from 'lightcone/kafka'

export default scenario({
  title:
    'A new leader does not know yet what is committed, and takes a follower with an empty log into the ISR',
  nodes: {
    ...kafka({ topics: { orders: {} }, replicaLagTime: ms(500), bug: 'joins-at-the-watermark' }),
    producer: kafkaProducer({ topic: 'orders', records: [{ at: ms(200), value: 'a' }] }),
    operator: kafkaAdmin({ commands: [{ at: ms(800), partition: 'orders-0', leader: 'b2' }] }),
  },
  network: { latency: constant(ms(2)) },
  faults: [
    at(ms(150), partitionOneWay(['b1', 'b2'], ['b3'])),
    at(ms(700), partitionOneWay(['b1'], ['b2'])),
  ],
  until: ms(900),
  violates: [leaderCandidateCompleteness],
})
