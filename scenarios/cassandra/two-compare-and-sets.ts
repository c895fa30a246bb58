import {
  casRegisterModel,
  casWorkload,
  chaos,
  cluster,
  linearizable,
  ms,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { cassandra, cassandraClient } from 'lightcone/cassandra'

const nodes = ['n1', 'n2', 'n3']
const workload = casWorkload({ keys: 1, values: 3 })
const client = cassandraClient({
  servers: nodes,
  workload,
  serial: true,
  operations: 30,
  timeout: ms(600),
})

export default scenario({
  title: 'Concurrent compare-and-sets are linearizable under chaos',
  nodes: {
    ...cluster(3, cassandra({ timeout: ms(300), gossipEvery: ms(500) })),
    ...cluster(3, client, 'client'),
  },
  faults: [chaos()],
  healAt: seconds(6),
  until: seconds(8),
  holds: [linearizable(casRegisterModel())],
  reaches: [sometimes('a coordinator finishes what another one began')],
})
