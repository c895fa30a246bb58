import { at, clog, constant, ms, scenario, seconds } from 'lightcone'
import {
  kafka,
  kafkaAdmin,
  kafkaProducer,
  kafkaSafety,
  type ReplicationVariant,
} from 'lightcone/kafka'

export default scenario({ replication: 'kip-320' }, ({ replication }) => ({
  title:
    'Three leader changes that lose data: KIP-101 fixed the first, KIP-279 the second, KIP-320 the third',
  nodes: {
    ...kafka({ topics: { orders: {} }, replication: replication as ReplicationVariant }),
    producer: kafkaProducer({
      topic: 'orders',
      acks: 1,
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(1_100), value: 'b' },
        { at: ms(1_300), value: 'c' },
        { at: ms(1_500), value: 'd' },
        { at: ms(2_100), value: 'e' },
        { at: ms(2_300), value: 'f' },
      ],
    }),
    operator: kafkaAdmin({
      commands: (
        [
          [300, 'b2'],
          [1_200, 'b1'],
          [1_400, 'b2'],
          [2_200, 'b3'],
          [2_400, 'b2'],
        ] as const
      ).map(([time, leader]) => ({ at: ms(time), partition: 'orders-0', leader })),
    }),
  },
  network: { latency: constant(ms(2)) },
  faults: [
    // Case 1 needs no fault: the leader changes before followers know that 'a' is committed.
    // Case 2: two brokers lead in turn, and neither receives the other's writes.
    at(seconds(1), clog(['b1', 'b2'], ['b1', 'b2', 'b3'], { lasts: ms(600) })),
    // Case 3: b1 gets 'e' and misses two epochs, during which its leader replaces 'e' with 'f'.
    at(seconds(2), clog(['b2'], ['b3'], { lasts: ms(250) })),
    at(seconds(2), clog(['c1'], ['b1'], { lasts: seconds(1) })),
    at(seconds(2), clog(['b1'], ['b2'], { lasts: ms(500) })),
  ],
  until: ms(3_200),
  holds: kafkaSafety,
}))
