import { eventuallyAlways, ms, racks, scenario } from 'lightcone'
import { cassandra, cassandraCluster } from 'lightcone/cassandra'
import {
  createScript,
  network,
  type Step,
  select,
  selected,
  unavailable,
  update,
  written,
} from './scripted-client.ts'

const store = cassandraCluster({ servers: 10, replication: { east: 2, west: 3 } })
const east = { r1: ['n1', 'n2', 'n3'], r2: ['n4'] } as const
const west = { r3: ['n5', 'n6', 'n7', 'n8'], r4: ['n9'] } as const
const north = { r5: ['n10'] } as const
/** The west has more replicas than racks, so its larger rack gets two. */
const copiesByRack = { r1: 1, r2: 1, r3: 2, r4: 1, r5: 0 }

const keys = Array.from({ length: 12 }, (_, index) => `k${index + 1}`)
const script = createScript([
  ...keys.map((key): Step => [10, 'n1', update(key, { a: 1 }, 'ALL'), written]),
  // n10's site has no replicas, so it cannot meet a local level, and needs no quorum of its own.
  [50, 'n10', update('k1', { a: 2 }, 'LOCAL_ONE'), unavailable],
  [50, 'n10', select('k1', 'LOCAL_QUORUM'), unavailable],
  [50, 'n10', select('k1', 'LOCAL_SERIAL'), unavailable],
  [50, 'n10', select('k1', 'EACH_QUORUM'), selected({ a: 1 })],
])

export default scenario({
  title: 'Each site stores its number of replicas, on as many racks as it has',
  nodes: { ...store.nodes, client: script.client },
  machines: { ...racks(east, 'east'), ...racks(west, 'west'), ...racks(north, 'north') },
  network,
  until: ms(100),
  holds: [
    ...script.properties,
    eventuallyAlways('every rack has its share of each key', cassandra, (_states, servers) => {
      for (const key of keys)
        for (const [rack, members] of Object.entries({ ...east, ...west, ...north })) {
          const copies = servers.filter(
            ({ id, state }) => members.some((member) => member === id) && key in state.rows,
          )
          if (copies.length !== copiesByRack[rack as keyof typeof copiesByRack])
            return `${rack} has ${copies.length} copies of ${key}`
        }
      return true
    }),
  ],
})
