import {
  cluster,
  everyKeyValueOperationReturns,
  keyValueClient,
  ms,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  membershipService,
  storeAdministrator,
  storeInvariants,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const joiners = ['n4', 'n5', 'n6', 'n7']

export default scenario({
  title:
    'With a single replica, a range moves between two writes, and the old owner rejects the late one',
  nodes: {
    membership: membershipService({ members: ['n1', 'n2', 'n3'], replicas: 1 }),
    ...cluster(7, storeNode({ membership: 'membership', replicas: 1 })),
    administrator: storeAdministrator({
      membership: 'membership',
      changes: joiners.map((id) => ({ after: ms(500), join: { id } })),
    }),
    ...cluster(
      8,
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
  network: {
    latency: uniform(ms(1), ms(10)),
    // n1 learns of new views late, so it keeps coordinating in a stale view for a while.
    links: Object.fromEntries(
      ['membership', ...joiners].map((node) => [
        `${node}>n1`,
        { latency: uniform(ms(100), ms(300)) },
      ]),
    ),
  },
  healAt: seconds(8),
  until: seconds(10),
  holds: [...storeSafety, ...storeInvariants, ...storeLiveness(), everyKeyValueOperationReturns()],
  reaches: [
    sometimes('a key has changed hands', storeNode, (stores) =>
      stores.some(({ received }) => received > 0),
    ),
  ],
})
