import {
  chaos,
  cluster,
  crashes,
  intactLogs,
  ms,
  partitions,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  everySendReturns,
  kafka,
  kafkaAdmin,
  kafkaConsumer,
  kafkaInvariants,
  kafkaProducer,
  partitionsRecover,
  producerOrder,
  readConsistency,
} from 'lightcone/kafka'

const timeouts = { requestTimeout: seconds(1), retryBackoff: ms(50) }

export default scenario({
  title:
    "No acknowledged record is lost or duplicated under chaos, a reassignment and one broker's loss of unflushed data",
  nodes: {
    ...kafka({
      brokers: 4,
      controllers: 3,
      topics: { orders: { partitions: 2, minInsyncReplicas: 2 } },
      sessionTimeout: seconds(1),
      replicaLagTime: ms(800),
      electionTimeout: ms(500),
      flushInterval: seconds(2),
    }),
    ...cluster(
      2,
      kafkaProducer({ topic: 'orders', records: 15, thinkTime: [0, ms(800)], ...timeouts }),
      'producer',
    ),
    consumer: kafkaConsumer({ topics: ['orders'], ...timeouts }),
    operator: kafkaAdmin({
      commands: [{ at: seconds(3), partition: 'orders-0', replicas: ['b4', 'b2', 'b3'] }],
    }),
  },
  // With min ISR 2, Kafka tolerates one replica losing its unflushed records at a time.
  faults: [
    chaos({ exclude: ['crash'], lastFor: [ms(10), seconds(3)] }),
    partitions({ every: seconds(5), lastFor: [ms(500), seconds(2)], shapes: ['ring'] }),
    crashes({
      nodes: ['b2', 'c1', 'c2', 'c3'],
      atMost: 2,
      every: seconds(1),
      downFor: [ms(10), seconds(2)],
    }),
  ],
  healAt: seconds(6),
  until: seconds(14),
  holds: [
    ...kafkaInvariants,
    readConsistency,
    intactLogs({ drained: true }),
    producerOrder,
    everySendReturns,
    partitionsRecover,
  ],
  reaches: [
    sometimes('another controller takes over'),
    sometimes('a reassignment ends'),
    sometimes('an ISR grows'),
  ],
})
