import { chaos, cluster, ms, scenario, seconds } from 'lightcone'
import { additions, crdtClient, crdtReplica, dataMeansItsUpdates, pnCounter } from 'lightcone/crdts'

const client = (replica: string) =>
  crdtClient({ replica, updates: additions, thinkTime: [0, ms(400)] })

export default scenario({
  title: 'Summing counts in a merge inflates them with every repeated merge',
  nodes: {
    ...cluster(3, crdtReplica({ data: pnCounter, bug: 'merge-adds-counts' })),
    client1: client('n1'),
    client2: client('n2'),
    client3: client('n3'),
  },
  faults: [chaos()],
  healAt: seconds(3),
  until: seconds(6),
  violates: [dataMeansItsUpdates(pnCounter)],
})
