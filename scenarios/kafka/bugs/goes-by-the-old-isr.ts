import { at, clog, ms, partitionOneWay, scenario } from 'lightcone'
import {
  kafka,
  kafkaAdmin,
  kafkaProducer,
  leaderCompleteness,
  replicationQuorumSuperset,
} from 'lightcone/kafka'

export default scenario({
  title:
    'The controller adds a follower to the ISR, the leader commits without it, and the follower is elected',
  nodes: {
    ...kafka({
      brokers: 2,
      topics: { orders: {} },
      replicaLagTime: ms(500),
      bug: 'goes-by-the-old-isr',
    }),
    producer: kafkaProducer({
      topic: 'orders',
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(1_000), value: 'b' },
      ],
    }),
    operator: kafkaAdmin({ commands: [{ at: ms(1_600), partition: 'orders-0', leader: 'b2' }] }),
  },
  faults: [
    at(ms(150), clog(['b1'], ['b2'], { lasts: ms(700) })),
    at(ms(800), partitionOneWay(['c1'], ['b1'])),
    at(ms(900), partitionOneWay(['b1'], ['b2'])),
  ],
  until: ms(1_700),
  violates: [replicationQuorumSuperset, leaderCompleteness],
})
