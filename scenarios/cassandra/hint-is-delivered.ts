import {
  at,
  cluster,
  crash,
  eventually,
  ms,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { cassandra, cassandraClient } from 'lightcone/cassandra'

const workload = {
  ...registerWorkload(),
  next: () => ({ f: 'write', key: 'k1', value: 'new' }) as const,
}

export default scenario({
  title: 'A write that a node missed while down is delivered as a hint when it returns',
  nodes: {
    ...cluster(3, cassandra({ gossipEvery: ms(200) })),
    client: cassandraClient({
      servers: ['n1'],
      workload,
      operations: 1,
      thinkTime: [ms(500), ms(500)],
    }),
  },
  faults: [at(ms(100), crash('n3', { lasts: seconds(6) }))],
  healAt: seconds(7),
  until: seconds(9),
  holds: [
    eventually('every replica has the write', cassandra, (nodes) =>
      nodes.every(({ rows }) => rows.k1?.cells.value?.value === 'new'),
    ),
  ],
  reaches: [sometimes('a write is kept as a hint'), sometimes('a hint is delivered')],
})
