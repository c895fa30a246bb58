import { at, crash, ms, pause, scenario, seconds } from 'lightcone'
import { kafka, kafkaProducer, noLossOfCommittedRecords } from 'lightcone/kafka'

export default scenario({
  title:
    'The last replica in sync comes back with an empty log and leads, and the other truncates to match',
  nodes: {
    ...kafka({
      brokers: 2,
      topics: { orders: { minInsyncReplicas: 2 } },
      sessionTimeout: ms(400),
      bug: 'trusts-the-last-replica-standing',
    }),
    producer: kafkaProducer({ topic: 'orders', records: [{ at: ms(200), value: 'a' }] }),
  },
  faults: [
    at(ms(300), pause('b2', { lasts: seconds(1) })),
    at(ms(750), crash('b1', { lasts: ms(100) })),
  ],
  until: ms(1_600),
  violates: [noLossOfCommittedRecords],
})
