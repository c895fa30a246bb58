import {
  chaos,
  cluster,
  keyValueModel,
  linearizable,
  logClient,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { viewstampedInvariants, viewstampedReplication } from 'lightcone/viewstamped-replication'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'If a majority loses its state, the system stops rather than lose acknowledged operations',
  nodes: {
    ...cluster(3, viewstampedReplication({ checkpointEvery: 10 })),
    ...cluster(3, logClient({ servers, operations: 15 }), 'c'),
  },
  faults: [chaos()],
  healAt: seconds(4),
  until: seconds(5),
  holds: [...viewstampedInvariants, linearizable(keyValueModel())],
  reaches: [sometimes('a replica recovers'), sometimes('a view starts')],
})
