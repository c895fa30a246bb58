import { at, crash, intactLogs, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  everySendReturns,
  kafka,
  kafkaConsumer,
  kafkaProducer,
  noLossOfCommittedRecords,
} from 'lightcone/kafka'

export default scenario({ uncleanLeaderElection: true }, ({ uncleanLeaderElection }) => ({
  title:
    'The only replica in sync dies, and one that is behind takes over: writes go on, and committed records are gone',
  nodes: {
    ...kafka({
      brokers: 2,
      topics: { orders: { uncleanLeaderElection } },
      sessionTimeout: ms(500),
      flushInterval: 0,
    }),
    producer: kafkaProducer({
      topic: 'orders',
      retryBackoff: ms(20),
      records: [
        { at: ms(200), value: 'a' },
        { at: ms(900), value: 'b' },
        { at: ms(1_800), value: 'c' },
      ],
    }),
    consumer: kafkaConsumer({ topics: ['orders'], retryBackoff: ms(20) }),
  },
  faults: [
    at(ms(300), crash('b2', { lasts: ms(800) })),
    at(seconds(1), crash('b1', { lasts: ms(700) })),
  ],
  until: seconds(3),
  holds: [everySendReturns],
  violates: [noLossOfCommittedRecords, intactLogs()],
  reaches: [
    sometimes('an election is unclean'),
    sometimes('a consumer finds that what it has read is gone'),
  ],
}))
