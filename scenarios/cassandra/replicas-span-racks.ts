import { eventuallyAlways, ms, racks, scenario } from 'lightcone'
import { cassandra, cassandraCluster } from 'lightcone/cassandra'
import { createScript, network, update, written } from './scripted-client.ts'

const store = cassandraCluster({ servers: 9, replication: { east: 2, west: 3 } })
const east = { r1: ['n1', 'n2', 'n3'], r2: ['n4'] } as const
const west = { r3: ['n5', 'n6', 'n7', 'n8'], r4: ['n9'] } as const
/** The west has more replicas than racks, so its larger rack gets two. */
const copiesByRack = { r1: 1, r2: 1, r3: 2, r4: 1 }

const keys = Array.from({ length: 12 }, (_, index) => `k${index + 1}`)
const script = createScript(keys.map((key) => [10, 'n1', update(key, { a: 1 }, 'ALL'), written]))

export default scenario({
  title: 'Each site stores its number of replicas, on as many racks as it has',
  nodes: { ...store.nodes, client: script.client },
  machines: { ...racks(east, 'east'), ...racks(west, 'west') },
  network,
  until: ms(100),
  holds: [
    ...script.properties,
    eventuallyAlways('every rack has its share of each key', cassandra, (_states, servers) => {
      for (const key of keys)
        for (const [rack, members] of Object.entries({ ...east, ...west })) {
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
