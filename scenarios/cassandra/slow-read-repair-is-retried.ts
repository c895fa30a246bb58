import {
  at,
  crash,
  delayMessages,
  type Micros,
  ms,
  racks,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  type CassandraInput,
  cassandraClient,
  cassandraCluster,
  monotonicQuorumReads,
} from 'lightcone/cassandra'
import { expectReads } from './scripted-client.ts'

const store = cassandraCluster({ servers: 5, replication: 5 })

const runOnce = (input: CassandraInput, coordinator: string, after: Micros) =>
  cassandraClient({
    servers: [coordinator],
    workload: { ...registerWorkload(), next: () => input },
    operations: 1,
    thinkTime: [after, after],
  })

export default scenario({
  title: 'A slow read repair goes to other replicas, and the next quorum returns the same value',
  nodes: {
    ...store.nodes,
    writer: runOnce({ f: 'write', key: 'k1', value: 'new' }, 'n2', ms(10)),
    firstReader: runOnce({ f: 'read', key: 'k1' }, 'n1', ms(100)),
    secondReader: runOnce({ f: 'read', key: 'k1' }, 'n3', ms(400)),
  },
  // n1 reads from its own rack.
  machines: racks({ r1: ['n1', 'n2', 'n3'], r2: ['n4', 'n5'] }),
  network: { latency: uniform(ms(1), ms(2)) },
  faults: [
    // Only n2 gets the write, and n3 gets no repair.
    at(0, delayMessages({ type: 'mutation', to: ['n1', 'n3', 'n4', 'n5'], by: seconds(2) })),
    at(0, delayMessages({ type: 'readRepair', to: ['n3'], by: seconds(2) })),
    // The second read finds the value only if the speculative retry has spread it.
    at(ms(300), crash('n1')),
    at(ms(300), crash('n2')),
  ],
  until: seconds(1),
  holds: [monotonicQuorumReads, expectReads(['new', 'new'])],
  reaches: [sometimes('a read repairs a replica')],
})
