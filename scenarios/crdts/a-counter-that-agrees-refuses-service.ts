import {
  at,
  cluster,
  counterModel,
  counterStore,
  counterWorkload,
  eventually,
  everyOperationReturns,
  linearizable,
  logClient,
  ms,
  partition,
  scenario,
  seconds,
} from 'lightcone'
import { additions, crdtClient, crdtReplica, pnCounter } from 'lightcone/crdts'
import { raft } from 'lightcone/raft'

const pace = { operations: 20, thinkTime: [ms(50), ms(100)] } as const

export default scenario({
  title:
    'In a minority partition, a consensus-based counter is unavailable while a CRDT counter keeps working',
  nodes: {
    ...cluster(3, raft({ machine: counterStore })),
    ...cluster(3, crdtReplica({ data: pnCounter }), 'r'),
    agreeing: logClient({ ...pace, servers: ['n1', 'n2', 'n3'], workload: counterWorkload() }),
    merging: crdtClient({ ...pace, replica: 'r3', updates: additions }),
  },
  // Each client can reach only one server.
  faults: [
    at(
      seconds(1),
      partition([
        ['n1', 'n2', 'r1', 'r2'],
        ['n3', 'r3', 'agreeing', 'merging'],
      ]),
    ),
  ],
  until: seconds(4),
  holds: [
    linearizable(counterModel()),
    eventually('every addition to the merged counter is acknowledged', crdtClient, (clients) =>
      clients.every(({ acknowledged }) => acknowledged.length === pace.operations),
    ),
  ],
  violates: [everyOperationReturns()],
})
