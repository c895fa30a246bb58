import { cluster, constant, ms, scenario, seconds } from 'lightcone'
import { crdtClient, crdtReplica, dataMeansItsUpdates, lwwRegister, writes } from 'lightcone/crdts'

const client = (replica: string) =>
  crdtClient({ replica, updates: writes, thinkTime: [ms(99), ms(99)] })

export default scenario({
  title: 'Two writes with equal timestamps leave each replica with the one that it merged last',
  nodes: {
    ...cluster(3, crdtReplica({ data: lwwRegister, bug: 'the-last-merged-wins' })),
    client1: client('n1'),
    client2: client('n2'),
    client3: client('n3'),
  },
  // All clients write at the same times, and all clocks are exact.
  network: { latency: constant(ms(1)) },
  until: seconds(3),
  violates: [dataMeansItsUpdates(lwwRegister)],
})
