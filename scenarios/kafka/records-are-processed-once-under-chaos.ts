import {
  chaos,
  crashes,
  intactLogs,
  ms,
  partitions,
  pauses,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  exactlyOnce,
  type GroupProtocol,
  groupsConverge,
  kafka,
  kafkaConsumer,
  kafkaInvariants,
  kafkaProcessor,
  kafkaProducer,
  oneOwnerForEachPartition,
  partitionsRecover,
} from 'lightcone/kafka'

const timeouts = { requestTimeout: seconds(1), retryBackoff: ms(50) }
const pipeline = {
  from: 'orders',
  to: 'invoices',
  transform: (order: unknown) => `invoice for ${order}`,
}

export default scenario({ protocol: 'cooperative' }, ({ protocol }) => {
  const processor = (transactionalId: string) =>
    kafkaProcessor({
      ...pipeline,
      group: 'billing',
      protocol: protocol as GroupProtocol,
      transactionalId,
      openFor: ms(100),
      ...timeouts,
    })
  return {
    title:
      'Consume, transform, produce: each order gets one invoice, though processors and brokers crash and stall',
    nodes: {
      ...kafka({
        topics: {
          orders: { partitions: 2, minInsyncReplicas: 2 },
          invoices: { minInsyncReplicas: 2 },
        },
        sessionTimeout: seconds(1),
        fetchWait: seconds(1),
        // Flush every write, so that any number of brokers may crash.
        flushInterval: 0,
        groupSessionTimeout: ms(1_500),
        initialRebalanceDelay: 0,
        transactionTimeout: seconds(2),
      }),
      shop: kafkaProducer({ topic: 'orders', records: 10, thinkTime: [0, ms(800)], ...timeouts }),
      left: processor('left'),
      right: processor('right'),
      auditor: kafkaConsumer({ topics: ['invoices'], isolation: 'read_committed', ...timeouts }),
    },
    faults: [
      chaos({ lastFor: [ms(10), seconds(2)] }),
      partitions({ every: seconds(5), lastFor: [ms(500), seconds(2)], shapes: ['isolate'] }),
      crashes({ nodes: ['left'], every: seconds(2), downFor: [ms(10), seconds(1)] }),
      pauses({ nodes: ['right'], every: seconds(2), lastFor: [ms(100), seconds(3)] }),
    ],
    healAt: seconds(5),
    until: seconds(13),
    holds: [
      ...kafkaInvariants,
      oneOwnerForEachPartition,
      exactlyOnce(pipeline),
      intactLogs({ drained: true }),
      groupsConverge,
      partitionsRecover,
    ],
    reaches: [sometimes('a transaction aborts'), sometimes('a member is expelled')],
  }
})
