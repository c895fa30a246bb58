import { at, cluster, isolate, ms, registerWorkload, scenario, seconds } from 'lightcone'
import { cassandra, cassandraClient, deletedDataStaysDeleted, nodetool } from 'lightcone/cassandra'

const workload = registerWorkload()
const writing = {
  ...workload,
  next: (_random: unknown, _client: string, number: number) =>
    ({ f: 'write', key: 'k1', value: number === 1 ? 'old' : null }) as const,
}
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) as const }
const after = (time: number) => ({ operations: 2, thinkTime: [time, time] }) as const

export default scenario({
  title:
    'A deleted row reappears: its tombstone is purged before a replica that missed it is repaired',
  nodes: {
    // The default grace period of ten days is shortened to two seconds.
    ...cluster(3, cassandra({ gcGrace: seconds(2), timeout: ms(500) })),
    writer: cassandraClient({ servers: ['n1'], workload: writing, ...after(ms(400)) }),
    reader: cassandraClient({ servers: ['n2'], workload: reading, ...after(ms(2_500)) }),
    operator: nodetool({
      commands: ['n1', 'n2', 'n3'].map((node) => ({ after: seconds(4), node, command: 'repair' })),
    }),
  },
  faults: [at(ms(600), isolate('n3', { lasts: seconds(3) }))],
  until: seconds(6),
  violates: [deletedDataStaysDeleted],
})
