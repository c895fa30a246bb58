import { chaos, cluster, linearizable, ms, registerModel, scenario, seconds } from 'lightcone'
import { cassandra, cassandraClient } from 'lightcone/cassandra'

export default scenario({
  title: 'Quorum reads see quorum writes under chaos',
  nodes: {
    ...cluster(5, cassandra({ timeout: ms(300), gossipEvery: ms(200) })),
    ...cluster(
      3,
      cassandraClient({
        servers: ['n1', 'n2', 'n3', 'n4', 'n5'],
        operations: 40,
        timeout: ms(500),
      }),
      'client',
    ),
  },
  faults: [chaos()],
  healAt: seconds(6),
  until: seconds(10),
  holds: [linearizable(registerModel())],
})
