import {
  at,
  cluster,
  crash,
  delayMessages,
  linearizable,
  ms,
  registerModel,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import { chubbyCluster, chubbyFileClient, everyFileOperationReturns } from 'lightcone/chubby'

const { nodes, client, safety } = chubbyCluster({ servers: 1, masterLease: ms(300) })
const workload = registerWorkload({ keys: 4 })
const thinkTime = [ms(20), ms(100)] as const

export default scenario({
  title: "Clients receive the old master's results after they have acknowledged the new one",
  nodes: {
    ...nodes,
    ...cluster(3, chubbyFileClient({ ...client, workload, operations: 30, thinkTime }), 'c'),
  } as typeof nodes,
  faults: [
    at(ms(900), delayMessages({ type: 'returned', by: seconds(2), lasts: ms(300) })),
    at(ms(1_200), crash('n1', { lasts: ms(10) })),
    // The retries do not reach the new master before the old results reach the clients.
    at(ms(1_200), delayMessages({ type: 'call', by: seconds(3), lasts: ms(2_200) })),
  ],
  until: seconds(7),
  // A single replica has chosen every value that it has accepted.
  holds: [
    ...safety.filter(({ name }) => name !== 'accepted values are kept'),
    linearizable(registerModel()),
    everyFileOperationReturns(),
  ],
})
