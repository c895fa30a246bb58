import { at, constant, delayMessages, minutes, ms, scenario, seconds } from 'lightcone'
import { additions, crdtClient, crdtCluster, everyAdditionCounts, pnCounter } from 'lightcone/crdts'

const crdt = crdtCluster({ servers: 2, data: pnCounter, gossipEvery: ms(10) })
const client = (replica: string) =>
  crdtClient({ replica, updates: additions, thinkTime: [ms(200), ms(250)] })

export default scenario({
  title: 'After a first exchange of full states, deltas alone keep two replicas in sync',
  nodes: { ...crdt.nodes, client1: client('n1'), client2: client('n2') },
  network: { latency: constant(ms(1)) },
  // A full state follows no delta, so its `since` is null.
  faults: [at(seconds(1), delayMessages({ where: ({ since }) => since === null, by: minutes(1) }))],
  until: seconds(3),
  holds: [...crdt.safety, ...crdt.liveness, everyAdditionCounts],
})
