import {
  kafka,
  kafkaConsumer,
  kafkaProducer,
  kafkaSafety,
  oneOwnerForEachPartition,
} from '../../src/entries/kafka.ts'
import {
  chaos,
  cluster,
  intactLogs,
  type Scenario,
  scenario,
  seconds,
  simulate,
} from '../../src/index.ts'
import { nanosecondsPer } from '../stopwatch.ts'

function createScenario(
  records: number,
  partitions: number,
  members: number,
  rate: number,
): Scenario {
  return scenario({
    title: 'A producer and a group',
    nodes: {
      ...kafka({
        controllers: 3,
        topics: { orders: { partitions, minInsyncReplicas: 2 } },
        sessionTimeout: seconds(2),
        flushInterval: 0,
      }),
      producer: kafkaProducer({ topic: 'orders', records, rate }),
      ...cluster(
        members,
        kafkaConsumer({ topics: ['orders'], group: 'billing', protocol: 'kip-848' }),
        'member',
      ),
    },
    until: seconds(records / rate),
    holds: [...kafkaSafety, oneOwnerForEachPartition, intactLogs()],
  })
}

/**
 * Nanoseconds per seed with all properties: three controllers, brokers, partitions and members, and
 * a hundred records in ten virtual seconds.
 */
export function kafkaChaos(): number {
  const chaotic = { ...createScenario(100, 3, 3, 10), faults: [chaos()], healAt: seconds(7) }
  let seed = 0
  return nanosecondsPer(() => Math.sign(simulate(chaotic, { seed: ++seed }).events), 5_000)
}

/** Nanoseconds per event without faults, at a hundred records per second. */
export function kafkaEvent(records: number, partitions: number, members: number): number {
  const faultFree = createScenario(records, partitions, members, 100)
  return nanosecondsPer(() => simulate(faultFree, { seed: 1 }).events, 3_000)
}
