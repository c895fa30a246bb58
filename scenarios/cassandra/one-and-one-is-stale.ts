import { cluster, ms, registerWorkload, scenario, seconds, uniform } from 'lightcone'
import { cassandra, cassandraClient, quorumReadsSeeQuorumWrites } from 'lightcone/cassandra'

const nodes = ['n1', 'n2', 'n3']
const workload = registerWorkload({ keys: 1 })

export default scenario({
  title: 'With consistency level ONE, a read can be stale even without faults',
  nodes: {
    ...cluster(3, cassandra()),
    ...cluster(
      3,
      cassandraClient({
        servers: nodes,
        consistency: 'ONE',
        workload,
        operations: 20,
        thinkTime: [0, ms(10)],
      }),
      'client',
    ),
  },
  network: { latency: uniform(ms(1), ms(50)) },
  until: seconds(2),
  violates: [quorumReadsSeeQuorumWrites],
})
