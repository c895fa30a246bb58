import {
  allEqual,
  at,
  cluster,
  crash,
  eventuallyAlways,
  ms,
  orderedSequential,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  type ZookeeperServer,
  zabInvariants,
  zookeeper,
  zookeeperStoreClient,
} from 'lightcone/zookeeper'

const ensemble = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'A follower misses transactions that its leader purges, and is sent the whole tree',
  nodes: {
    ...cluster(3, zookeeper({ tick: ms(200), snapCount: 5 })),
    ...cluster(2, zookeeperStoreClient({ servers: ['n2', 'n3'], operations: 25 }), 'c'),
  },
  faults: [
    at(ms(300), crash('n1', { lasts: seconds(3) })),
    // Then every server restarts from its snapshot and the later transactions.
    ...ensemble.map((server) => at(seconds(4), crash(server, { lasts: ms(50) }))),
  ],
  healAt: seconds(5),
  until: seconds(6),
  holds: [
    ...zabInvariants,
    orderedSequential(),
    eventuallyAlways(
      'all have the same tree',
      zookeeper,
      allEqual(({ tree }: ZookeeperServer) => tree),
    ),
  ],
  reaches: [sometimes('a follower is sent a snapshot')],
})
