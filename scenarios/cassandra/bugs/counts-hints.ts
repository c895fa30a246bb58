import { cluster, ms, partitions, registerWorkload, scenario, seconds } from 'lightcone'
import { cassandra, cassandraClient, quorumReadsSeeQuorumWrites } from 'lightcone/cassandra'

const bug = 'counts-hints'
const nodes = ['n1', 'n2', 'n3']
const workload = registerWorkload({ keys: 1 })

export default scenario({
  title:
    'A partitioned coordinator counts its hints as a quorum, so other replicas miss an acknowledged write',
  nodes: {
    ...cluster(3, cassandra({ timeout: ms(100), bug })),
    ...cluster(
      3,
      cassandraClient({
        servers: nodes,
        workload,
        operations: 25,
        thinkTime: [ms(20), ms(150)],
        timeout: ms(200),
      }),
      'client',
    ),
  },
  faults: [partitions({ every: ms(500), lastFor: [ms(300), ms(600)], shapes: ['minority'] })],
  until: seconds(3),
  violates: [quorumReadsSeeQuorumWrites],
})
