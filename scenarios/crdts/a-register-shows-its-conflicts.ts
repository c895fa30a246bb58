import { chaos, cluster, ms, scenario, seconds } from 'lightcone'
import {
  crdtClient,
  crdtReplica,
  dataMeansItsUpdates,
  mvRegister,
  replicasConverge,
  writes,
} from 'lightcone/crdts'

const client = (replica: string) =>
  crdtClient({ replica, updates: writes, thinkTime: [0, ms(400)] })

export default scenario({
  title: 'Concurrent writes are all kept until a write that has seen them supersedes them',
  nodes: {
    ...cluster(3, crdtReplica({ data: mvRegister, deltas: false })),
    client1: client('n1'),
    client2: client('n2'),
    client3: client('n3'),
  },
  faults: [chaos()],
  healAt: seconds(3),
  until: seconds(6),
  holds: [dataMeansItsUpdates(mvRegister), replicasConverge(mvRegister)],
})
