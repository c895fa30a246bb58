import { chaos, cluster, ms, scenario, seconds } from 'lightcone'
import {
  crdtClient,
  crdtReplica,
  dataMeansItsUpdates,
  elements,
  orSet,
  replicasConverge,
} from 'lightcone/crdts'

const client = (replica: string) =>
  crdtClient({ replica, updates: elements, thinkTime: [0, ms(400)] })

export default scenario({
  title: 'A removal cancels only the additions that it has seen, so a concurrent addition wins',
  nodes: {
    ...cluster(3, crdtReplica({ data: orSet })),
    client1: client('n1'),
    client2: client('n2'),
    client3: client('n3'),
  },
  faults: [chaos()],
  healAt: seconds(3),
  until: seconds(6),
  holds: [dataMeansItsUpdates(orSet), replicasConverge(orSet)],
})
