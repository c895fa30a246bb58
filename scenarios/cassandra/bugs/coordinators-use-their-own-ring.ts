import {
  addNode,
  at,
  cluster,
  later,
  linearizable,
  ms,
  percent,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import { cassandra, cassandraClient } from 'lightcone/cassandra'

const bug = 'coordinators-use-their-own-ring'
const slow = { gossipEvery: seconds(5), timeout: ms(100) } as const
const lossyLink = { loss: percent(35) }
const workload = registerWorkload({ keys: 4 })
const client = { workload, operations: 80, thinkTime: [0, ms(40)], timeout: ms(150) } as const

export default scenario({
  title:
    "While a node joins, some coordinators write to a key's new replicas and others read from the old ones",
  nodes: {
    ...cluster(4, cassandra({ ...slow, bug })),
    joiner: later(cassandra({ ...slow, bootstrap: true, bug })),
    ...cluster(2, cassandraClient({ ...client, servers: ['n1', 'n2', 'n3', 'n4'] }), 'client'),
    newcomer: cassandraClient({ ...client, servers: ['joiner'] }),
  },
  // The joiner's writes often reach too few of the old ring's replicas.
  network: { links: { 'joiner>n1': lossyLink, 'joiner>n2': lossyLink } },
  faults: [at(ms(50), addNode('joiner'))],
  until: seconds(3),
  violates: [linearizable(registerModel())],
})
