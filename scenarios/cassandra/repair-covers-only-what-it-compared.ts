import {
  at,
  delayMessages,
  isolate,
  ms,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  cassandraClient,
  cassandraCluster,
  deletedDataStaysDeleted,
  nodetool,
} from 'lightcone/cassandra'
import { expectReads } from './scripted-client.ts'

const store = cassandraCluster({
  timeout: ms(500),
  gcGrace: seconds(2),
  onlyPurgeRepairedTombstones: true,
})
const workload = registerWorkload()
/** Deletes the value, writes it, and deletes it again. */
const writing = {
  ...workload,
  next: (_random: unknown, _client: string, number: number) =>
    ({ f: 'write', key: 'k1', value: number === 2 ? 'old' : null }) as const,
}
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) as const }

export default scenario({
  title: 'The late result of a repair does not let replicas purge a newer tombstone',
  nodes: {
    ...store.nodes,
    writer: cassandraClient({
      servers: ['n1'],
      workload: writing,
      operations: 3,
      thinkTime: [ms(400), ms(400)],
    }),
    reader: cassandraClient({
      servers: ['n3'],
      workload: reading,
      operations: 1,
      thinkTime: [seconds(5), seconds(5)],
    }),
    operator: nodetool({
      commands: [ms(500), ms(4_500), ms(5_500)].flatMap((after) =>
        store.servers.map((node) => ({ after, node, command: 'repair' as const })),
      ),
    }),
  },
  network: { latency: uniform(ms(1), ms(2)) },
  faults: [
    // The first repair finds the first tombstone everywhere, and reports it after the second.
    at(0, delayMessages({ type: 'agreed', by: seconds(1), lasts: seconds(1) })),
    // n3 misses the second tombstone, and returns after its hint has expired.
    at(seconds(1), isolate('n3', { lasts: seconds(3) })),
  ],
  until: seconds(6),
  holds: [deletedDataStaysDeleted, expectReads([null])],
  reaches: [sometimes('a repair finds a difference'), sometimes('a tombstone goes')],
})
