import { cluster, crashes, ms, registerWorkload, scenario, seconds } from 'lightcone'
import { cassandra, cassandraClient, newerWritesStay } from 'lightcone/cassandra'

const bug = 'delivers-hints-as-new-writes'
const nodes = ['n1', 'n2', 'n3']
const workload = registerWorkload({ keys: 1 })

export default scenario({
  title: 'A hint is delivered with a fresh timestamp and overwrites a newer write',
  nodes: {
    ...cluster(3, cassandra({ timeout: ms(100), gossipEvery: ms(200), bug })),
    ...cluster(
      2,
      cassandraClient({
        servers: nodes,
        workload,
        operations: 20,
        thinkTime: [0, ms(100)],
        timeout: ms(200),
      }),
      'client',
    ),
  },
  faults: [crashes({ every: ms(800), downFor: [ms(100), ms(500)] })],
  until: seconds(3),
  violates: [newerWritesStay],
})
