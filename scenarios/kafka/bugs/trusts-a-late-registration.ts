import { at, constant, crash, degrade, ms, pause, scenario, seconds } from 'lightcone'
import { kafka, kafkaProducer, noLossOfCommittedRecords } from 'lightcone/kafka'

export default scenario({
  title:
    'The registration of a dead incarnation takes a complete replica out of the eligible leader replicas',
  nodes: {
    ...kafka({
      brokers: 2,
      topics: { orders: { replicationFactor: 2, minInsyncReplicas: 2 } },
      sessionTimeout: ms(400),
      bug: 'trusts-a-late-registration',
    }),
    producer: kafkaProducer({
      topic: 'orders',
      acks: 'all',
      records: [{ at: ms(1200), value: 'a' }],
    }),
  },
  faults: [
    // b2 restarts twice before any records are written. Its messages between the restarts are
    // delayed by 2 s.
    at(ms(100), crash('b2', { lasts: ms(10) })),
    at(
      ms(105),
      degrade({ latency: constant(seconds(2)) }, { from: ['b2'], to: ['c1'], lasts: ms(20) }),
    ),
    at(ms(120), crash('b2', { lasts: ms(10) })),
    // b2 has the record and is fenced. Only b1 loses unflushed records.
    at(ms(1500), pause('b2', { lasts: seconds(2) })),
    at(ms(2200), crash('b1', { lasts: ms(100) })),
  ],
  until: seconds(6),
  violates: [noLossOfCommittedRecords],
})
