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
import { cassandra, cassandraClient, nodetool } from 'lightcone/cassandra'

const workload = {
  ...registerWorkload(),
  next: (_random: unknown, _client: string, number: number) =>
    ({ f: 'write', key: `k${number}`, value: number }) as const,
}

export default scenario({
  title:
    'Merkle trees find the few rows out of a hundred that a node missed, and only those are sent',
  nodes: {
    ...cluster(3, cassandra({ hintedHandoff: false })),
    client: cassandraClient({ servers: ['n1'], workload, operations: 100, thinkTime: [0, 0] }),
    operator: nodetool({
      commands: ['n1', 'n2', 'n3'].map((node) => ({ after: seconds(4), node, command: 'repair' })),
    }),
  },
  faults: [at(ms(500), crash('n3', { lasts: ms(20) }))],
  healAt: seconds(4),
  until: seconds(6),
  holds: [
    eventually('every replica has every row', cassandra, (nodes) =>
      nodes.every(({ rows }) => Object.keys(rows).length === 100),
    ),
  ],
  reaches: [sometimes('a repair finds a difference')],
})
