import {
  casRegisterModel,
  casWorkload,
  cluster,
  linearizable,
  ms,
  percent,
  scenario,
  seconds,
} from 'lightcone'
import { cassandra, cassandraClient } from 'lightcone/cassandra'

const workload = casWorkload({ keys: 1, values: 3 })
const client = {
  workload,
  serial: true,
  operations: 25,
  thinkTime: [0, ms(20)],
  timeout: ms(150),
} as const

export default scenario({
  title:
    'A driver retries a compare-and-set that succeeded, so it is reported as failed or applied twice',
  nodes: {
    ...cluster(3, cassandra({ timeout: ms(100) })),
    ...cluster(
      3,
      cassandraClient({
        ...client,
        servers: ['n1', 'n2', 'n3'],
        attempts: 3,
        bug: 'repeats-a-compare-and-set',
      }),
      'client',
    ),
  },
  network: { loss: percent(5) },
  until: seconds(2),
  violates: [linearizable(casRegisterModel())],
})
