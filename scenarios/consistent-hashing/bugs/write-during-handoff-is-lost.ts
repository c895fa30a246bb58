import {
  clog,
  cluster,
  keyValueClient,
  ms,
  registerWorkload,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import {
  membershipService,
  noAcknowledgedStoreWriteLost,
  registersLinearizable,
  storeAdministrator,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

export default scenario({
  title:
    'H2: an owner that has handed over a range still takes writes for it; they are acknowledged and lost',
  nodes: {
    // n1 holds no keys, and only coordinates requests.
    membership: membershipService({ members: ['n2', 'n3'], replicas: 1 }),
    ...cluster(
      4,
      storeNode({ membership: 'membership', replicas: 1, bug: 'write-during-handoff-is-lost' }),
    ),
    administrator: storeAdministrator({
      membership: 'membership',
      // With this weight, n4 takes most of the keys.
      changes: [{ after: ms(100), join: { id: 'n4', weight: 8 } }],
    }),
    ...cluster(
      2,
      keyValueClient({
        servers: ['n1'],
        operations: 24,
        timeout: ms(800),
        thinkTime: [0, ms(10)],
        workload: registerWorkload({ keys: 24 }),
      }),
      'c',
    ),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  // Delay a write until its key has moved.
  faults: [
    {
      when: ({ n1 }) => n1.operations.some(({ phase }) => phase === 'update'),
      fault: clog(['n1'], ['n2', 'n3'], { lasts: ms(150) }),
    },
  ],
  until: seconds(2),
  // A lost write also causes stale reads, so linearizability is excluded too.
  holds: storeSafety.filter(
    (property) => property !== noAcknowledgedStoreWriteLost && property !== registersLinearizable,
  ),
  violates: [noAcknowledgedStoreWriteLost],
})
