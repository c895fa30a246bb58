import {
  addNode,
  at,
  chaos,
  cluster,
  eventually,
  later,
  linearizable,
  ms,
  registerModel,
  scenario,
  seconds,
} from 'lightcone'
import { cassandra, cassandraClient, nodetool } from 'lightcone/cassandra'

const options = { timeout: ms(300), gossipEvery: ms(500) } as const
const nodes = ['n1', 'n2', 'n3', 'n4']

export default scenario({
  title: 'Reads stay linearizable under chaos while one node joins and another leaves',
  nodes: {
    ...cluster(4, cassandra(options)),
    joiner: later(cassandra({ ...options, bootstrap: true })),
    ...cluster(3, cassandraClient({ servers: nodes, operations: 40, timeout: ms(500) }), 'client'),
    operator: nodetool({ commands: [{ after: seconds(3), node: 'n4', command: 'decommission' }] }),
  },
  faults: [at(seconds(1), addNode('joiner')), chaos({ nodes, atMost: 2 })],
  healAt: seconds(6),
  until: seconds(12),
  holds: [
    linearizable(registerModel()),
    eventually('the joiner is a member, and who was to leave is none', cassandra, (members) =>
      members.every(({ ring }) => ring !== null && `${ring.members}` === 'joiner,n1,n2,n3'),
    ),
  ],
})
