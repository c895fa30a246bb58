import { chaos, cluster, intactLogs, type Scenario, scenario, seconds, simulate } from 'lightcone'
import {
  kafka,
  kafkaConsumer,
  kafkaProducer,
  kafkaSafety,
  oneOwnerForEachPartition,
} from 'lightcone/kafka'
import { nanosecondsPer } from '../stopwatch.ts'

function createScenario(): Scenario {
  return scenario({
    title: 'A producer and a group',
    nodes: {
      ...kafka({
        controllers: 3,
        topics: { orders: { partitions: 3, minInsyncReplicas: 2 } },
        sessionTimeout: seconds(2),
        flushInterval: 0,
      }),
      producer: kafkaProducer({ topic: 'orders', records: 100, rate: 10 }),
      ...cluster(
        3,
        kafkaConsumer({ topics: ['orders'], group: 'billing', protocol: 'kip-848' }),
        'member',
      ),
    },
    until: seconds(10),
    holds: [...kafkaSafety, oneOwnerForEachPartition, intactLogs()],
  })
}

/**
 * Nanoseconds per seed with all properties: three controllers, brokers, partitions and members, and
 * a hundred records in ten virtual seconds.
 */
export function kafkaChaos(): number {
  const chaotic = { ...createScenario(), faults: [chaos()], healAt: seconds(7) }
  let seed = 0
  return nanosecondsPer(() => Math.sign(simulate(chaotic, { seed: ++seed }).events), 5_000)
}
