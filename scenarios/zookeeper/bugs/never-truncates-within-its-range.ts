import { cluster, constant, crash, logClient, ms, scenario, seconds } from 'lightcone'
import { prefixConsistency, type ZabServer, zab } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3'] as const

/** Whether n3 has a transaction that it has not yet replicated. */
const onlyN3HasIt = ({ n3 }: { readonly n3: ZabServer }) =>
  n3.lastCommitted > 5 && n3.history.length > n3.lastCommitted

export default scenario({
  title:
    'A crashed leader rejoins and receives the missing transactions, but keeps its unreplicated ones',
  nodes: {
    ...cluster(3, zab({ tick: ms(100), bug: 'never-truncates-within-its-range' })),
    ...cluster(2, logClient({ servers, operations: 100, reads: 'command' }), 'c'),
  },
  network: { latency: constant(ms(5)) },
  faults: [
    // n3 misses the next epoch.
    ...servers.map((id) => ({
      when: onlyN3HasIt,
      fault: crash(id, { lasts: id === 'n3' ? seconds(1) : ms(10) }),
    })),
  ],
  until: seconds(4),
  violates: [prefixConsistency],
})
