import { cluster, constant, crash, logClient, ms, scenario, seconds } from 'lightcone'
import { leaderLogCompleteness, type ZabServer, zab } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3'] as const

/** Whether n3 has a transaction that it has not yet replicated. */
const onlyN3HasIt = ({ n3 }: { readonly n3: ZabServer }) =>
  n3.lastCommitted > 5 && n3.history.length > n3.lastCommitted

export default scenario({
  title: 'Two followers acknowledge what they have not logged, and lead without it',
  nodes: {
    ...cluster(3, zab({ tick: ms(100), bug: 'acknowledges-before-it-logs' })),
    ...cluster(2, logClient({ servers, operations: 100, reads: 'command' }), 'c'),
  },
  network: { latency: constant(ms(5)) },
  faults: [
    // Restart all servers, so that n3 leads with that transaction.
    ...servers.map((id) => ({
      when: onlyN3HasIt,
      fault: crash(id, { lasts: ms(10) }),
    })),
    // Crash all once it is committed, before the followers learn of the commit.
    ...servers.map((id) => ({
      when: ({ n3 }: { readonly n3: ZabServer }) => n3.currentEpoch === 2 && n3.lastCommitted > 5,
      fault: crash(id, { lasts: id === 'n3' ? seconds(1) : ms(10) }),
    })),
  ],
  until: seconds(3),
  violates: [leaderLogCompleteness],
})
