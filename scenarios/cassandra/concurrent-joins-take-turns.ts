import { addNode, at, later, ms, scenario, seconds } from 'lightcone'
import { cassandra, cassandraCluster } from 'lightcone/cassandra'
import {
  createScript,
  delayAt,
  network,
  type Step,
  select,
  selected,
  unavailable,
  update,
  written,
} from './scripted-client.ts'

// A row has one replica, but a ring still needs a majority of the first three nodes.
const options = { replication: 1, gossipEvery: ms(200) }
const store = cassandraCluster(options)
const joiner = later(cassandra({ ...options, bootstrap: true }))

const keys = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6']
const script = createScript([
  // n4 has no ring yet.
  [20, 'n4', select('k1', 'ONE'), unavailable],
  ...keys.flatMap((key): Step[] => [
    [100, 'n1', update(key, { a: 1 }, 'ONE'), written],
    // A refused write is not sent when the ring changes.
    [150, 'n1', update(key, { a: 2 }, 'TWO'), unavailable],
    [2_900, 'n1', select(key, 'ONE'), selected({ a: 1 })],
  ]),
])

export default scenario({
  title: 'Of two nodes that propose to join at once, one waits until the other has joined',
  nodes: { ...store.nodes, n4: joiner, n5: joiner, client: script.client },
  network,
  faults: [
    at(ms(1), addNode('n4')),
    at(ms(1), addNode('n5')),
    delayAt(0, { type: 'ring', by: ms(50) }),
    // The first join lasts long enough for the other node to try again.
    delayAt(0, { type: 'streamWanted', lasts: ms(700) }),
  ],
  until: seconds(3),
  holds: [...store.safety, ...store.liveness, ...script.properties],
})
