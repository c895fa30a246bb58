import { ms, scenario } from 'lightcone'
import { kafka, kafkaConsumer, kafkaProducer, readersEndWithLatestValues } from 'lightcone/kafka'

export default scenario({
  title:
    'A tombstone is written and dropped while a reader is busy, so the reader keeps the deleted value',
  nodes: {
    ...kafka({
      brokers: 1,
      topics: { accounts: { cleanupPolicy: 'compact' } },
      cleanerInterval: ms(400),
      bug: 'drops-tombstones-at-once',
    }),
    producer: kafkaProducer({
      topic: 'accounts',
      records: [
        { at: ms(200), key: 'ada', value: 1 },
        { at: ms(300), key: 'ada', value: null },
      ],
    }),
    reader: kafkaConsumer({ topics: ['accounts'], processing: ms(300) }),
  },
  until: ms(600),
  violates: [readersEndWithLatestValues],
})
