import { chaos, cluster, ms, scenario, seconds } from 'lightcone'
import {
  additions,
  crdtClient,
  crdtReplica,
  dataMeansItsUpdates,
  everyAdditionCounts,
  pnCounter,
  replicasConverge,
} from 'lightcone/crdts'

const client = (replica: string) =>
  crdtClient({ replica, updates: additions, thinkTime: [0, ms(400)] })

export default scenario({
  title: 'CRDT counters stay available during partitions and converge to the right total',
  nodes: {
    ...cluster(3, crdtReplica({ data: pnCounter })),
    client1: client('n1'),
    client2: client('n2'),
    client3: client('n3'),
  },
  faults: [chaos()],
  healAt: seconds(3),
  until: seconds(6),
  holds: [dataMeansItsUpdates(pnCounter), replicasConverge(pnCounter), everyAdditionCounts],
})
