import { chaos, cluster, ms, scenario, seconds } from 'lightcone'
import { additions, crdtClient, crdtReplica, everyAdditionCounts, pnCounter } from 'lightcone/crdts'

const client = (replica: string) =>
  crdtClient({ replica, updates: additions, thinkTime: [0, ms(400)] })

export default scenario({
  title:
    'A replica that loses its counts restarts from zero under the same id, and its old count masks new additions',
  nodes: {
    ...cluster(3, crdtReplica({ data: pnCounter, bug: 'forgets-its-counts' })),
    client1: client('n1'),
    client2: client('n2'),
    client3: client('n3'),
  },
  faults: [chaos()],
  healAt: seconds(3),
  until: seconds(6),
  violates: [everyAdditionCounts],
})
