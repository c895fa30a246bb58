import {
  allEqual,
  chaos,
  cluster,
  eventuallyAlways,
  ms,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  type CassandraNode,
  cassandra,
  cassandraClient,
  newerWritesStay,
  nodetool,
} from 'lightcone/cassandra'

const nodes = ['n1', 'n2', 'n3']

export default scenario({
  title:
    'Writes at level ONE without hints make replicas diverge, and a repair makes them converge',
  nodes: {
    ...cluster(3, cassandra({ timeout: ms(300), hintedHandoff: false })),
    ...cluster(
      2,
      cassandraClient({
        servers: nodes,
        consistency: 'ONE',
        timeout: ms(400),
        thinkTime: [0, ms(100)],
      }),
      'client',
    ),
    operator: nodetool({
      commands: nodes.map((node) => ({ after: seconds(4), node, command: 'repair' })),
    }),
  },
  faults: [chaos({ every: ms(100), lastFor: [ms(200), seconds(1)] })],
  healAt: seconds(2),
  until: seconds(8),
  holds: [
    newerWritesStay,
    eventuallyAlways(
      'replicas converge',
      cassandra,
      allEqual(({ rows }: CassandraNode) => rows),
    ),
  ],
  reaches: [sometimes('a repair finds a difference')],
})
