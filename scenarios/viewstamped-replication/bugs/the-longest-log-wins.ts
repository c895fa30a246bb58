import { at, cluster, isolate, logClient, ms, partition, scenario, seconds } from 'lightcone'
import {
  viewstampedReplication,
  viewstampedStateMachineSafety,
} from 'lightcone/viewstamped-replication'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title:
    "An old primary's longer uncommitted log replaces operations that the new primary committed",
  nodes: {
    ...cluster(3, viewstampedReplication({ bug: 'the-longest-log-wins' })),
    // Some clients soon try another server, while others keep waiting for the old primary.
    ...cluster(2, logClient({ servers, operations: 20, reads: 'command' }), 'c'),
    ...cluster(
      4,
      logClient({ servers, operations: 20, reads: 'command', timeout: seconds(2) }),
      'patient',
    ),
  },
  faults: [
    // The clients still reach the old primary.
    at(ms(300), partition([['n1'], ['n2', 'n3']], { lasts: ms(600) })),
    {
      // n2 has committed the first operation of its view, and no other replica knows that yet.
      when: ({ n2, n3 }) =>
        n2.status.type === 'primary' &&
        n2.commitNumber > Math.max(n2.status.barrier, n3.commitNumber),
      fault: isolate('n2', { lasts: seconds(1) }),
    },
  ],
  until: seconds(3),
  violates: [viewstampedStateMachineSafety],
})
