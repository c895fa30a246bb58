import { cluster, constant, crash, logClient, ms, scenario, seconds } from 'lightcone'
import { leaderLogCompleteness, type ZabServer, zab } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3'] as const

/** Whether n3 has a transaction that it has not yet replicated. */
const onlyN3HasIt = ({ n3 }: { readonly n3: ZabServer }) =>
  n3.lastCommitted > 5 && n3.history.length > n3.lastCommitted

export default scenario({
  title: 'A server that has missed an epoch leads, as its last transaction has the greater zxid',
  nodes: {
    ...cluster(3, zab({ tick: ms(100), bug: 'compares-zxids-before-epochs' })),
    ...cluster(2, logClient({ servers, operations: 100, reads: 'command' }), 'c'),
  },
  network: { latency: constant(ms(5)) },
  faults: [
    // n3 misses epoch 2.
    ...servers.map((id) => ({
      when: onlyN3HasIt,
      fault: crash(id, { lasts: id === 'n3' ? seconds(1) : ms(10) }),
    })),
    // Only n2 has the first transaction of epoch 2, and misses epoch 3.
    { when: ({ n2 }) => n2.history.at(-1)?.zxid[0] === 2, fault: crash('n1', { lasts: ms(10) }) },
    {
      when: ({ n2 }) => n2.history.at(-1)?.zxid[0] === 2,
      fault: crash('n2', { lasts: seconds(2) }),
    },
    // If n3 leads epoch 3, it commits its own transaction, and n2 then returns without it.
    {
      when: ({ n3 }) => n3.currentEpoch === 3 && n3.role.type === 'leading' && n3.lastCommitted > 5,
      fault: crash('n3'),
    },
  ],
  until: seconds(4),
  violates: [leaderLogCompleteness],
})
