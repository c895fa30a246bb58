import {
  cluster,
  crash,
  linearizable,
  ms,
  type RegisterClient,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  type ChubbyReplica,
  chubby,
  chubbyFileClient,
  everyFileOperationReturns,
} from 'lightcone/chubby'

type Nodes = Record<'c1' | 'c2' | 'c3', ChubbyReplica> & { client1: RegisterClient }

const cell = ['c1', 'c2', 'c3'] as const
const client = {
  servers: cell,
  retryEvery: ms(100),
  gracePeriod: ms(300),
  workload: registerWorkload({ keys: 1 }),
  operations: 30,
}

export default scenario({
  title:
    'No master is elected within the grace period, so clients abandon their sessions and open new ones',
  nodes: {
    ...cluster(3, chubby({ lease: seconds(1), longLease: seconds(1) }), 'c'),
    ...cluster(2, chubbyFileClient(client), 'client'),
  },
  // Crash whichever replica is the master.
  faults: cell.map((id) => ({
    when: (nodes: Nodes) => nodes.client1.over === 10 && nodes[id].master !== null,
    fault: crash(id, { lasts: seconds(5) }),
  })),
  healAt: seconds(10),
  until: seconds(18),
  holds: [linearizable(registerModel()), everyFileOperationReturns()],
  reaches: [sometimes('a client loses its session'), sometimes('a session ends')],
})
