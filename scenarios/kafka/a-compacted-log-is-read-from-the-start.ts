import { ms, scenario, sometimes } from 'lightcone'
import {
  kafka,
  kafkaConsumer,
  kafkaInvariants,
  kafkaProducer,
  readersEndWithLatestValues,
} from 'lightcone/kafka'

const changes = [
  ['ada', 1],
  ['bob', 1],
  ['ada', 2],
  ['eve', 1],
  ['bob', null],
  ['ada', 3],
] as const

export default scenario({
  title:
    'A late reader of a compacted log gets two of six records and ends with the same values as an early reader',
  nodes: {
    ...kafka({
      topics: { accounts: { cleanupPolicy: 'compact', deleteRetention: ms(400) } },
      cleanerInterval: ms(500),
    }),
    producer: kafkaProducer({
      topic: 'accounts',
      records: changes.map(([key, value], index) => ({ at: ms(200 + 20 * index), key, value })),
    }),
    early: kafkaConsumer({ topics: ['accounts'] }),
    late: kafkaConsumer({ topics: ['accounts'], startAt: ms(1_100) }),
  },
  until: ms(1_400),
  holds: [...kafkaInvariants, readersEndWithLatestValues],
  reaches: [
    sometimes(
      'the late reader gets only the latest values',
      kafkaConsumer,
      ([early, late]) => early!.consumed === 6 && late!.consumed === 2,
    ),
  ],
})
