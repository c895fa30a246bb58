import { cluster, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  resourceManager,
  transactionCommitConsistency,
  transactionManager,
} from 'lightcone/transaction-commit'

export default scenario({
  title:
    'Two-phase commit: no resource manager aborts while another commits, whenever the timeouts fire',
  nodes: {
    ...cluster(
      3,
      resourceManager({ transactionManager: 'tm', prepareAfter: [ms(10), ms(100)] }),
      'rm',
    ),
    tm: transactionManager({ resourceManagers: ['rm1', 'rm2', 'rm3'] }),
  },
  network: { latency: uniform(ms(1), ms(20)) },
  until: seconds(1),
  holds: [transactionCommitConsistency],
  reaches: [
    sometimes('all have committed', resourceManager, (managers) =>
      managers.every(({ state }) => state === 'committed'),
    ),
    sometimes('all have aborted', resourceManager, (managers) =>
      managers.every(({ state }) => state === 'aborted'),
    ),
  ],
  // As in the TLA+ specification of Gray & Lamport, messages are a set that only grows.
  verify: { network: 'set' },
})
