import { chaos, cluster, ms, scenario, seconds } from 'lightcone'
import { crdtClient, crdtReplica, dataMeansItsUpdates, elements, orSet } from 'lightcone/crdts'

const client = (replica: string) =>
  crdtClient({ replica, updates: elements, thinkTime: [0, ms(400)] })

export default scenario({
  title: 'Equal version vectors imply equal sets only if removals count as updates',
  nodes: {
    ...cluster(3, crdtReplica({ data: orSet, bug: 'trusts-equal-clocks' })),
    client1: client('n1'),
    client2: client('n2'),
    client3: client('n3'),
  },
  faults: [chaos()],
  healAt: seconds(3),
  until: seconds(6),
  violates: [dataMeansItsUpdates(orSet)],
})
