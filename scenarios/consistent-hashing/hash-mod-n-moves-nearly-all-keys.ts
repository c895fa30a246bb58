import {
  cluster,
  everyKeyValueOperationReturns,
  keyValueClient,
  ms,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import {
  membershipService,
  movementBounded,
  storeAdministrator,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']

export default scenario({
  title: 'With hash mod n, a join moves five out of six keys: still correct, but expensive',
  nodes: {
    membership: membershipService({ members: servers.slice(0, 5) }),
    ...cluster(6, storeNode({ membership: 'membership', placement: 'modulo' })),
    administrator: storeAdministrator({
      membership: 'membership',
      changes: [{ after: ms(800), join: { id: 'n6' } }],
    }),
    ...cluster(
      3,
      keyValueClient({ servers, operations: 30, workload: registerWorkload({ keys: 20 }) }),
      'c',
    ),
  },
  healAt: seconds(4),
  until: seconds(6),
  holds: [
    ...storeSafety.filter((property) => property !== movementBounded),
    ...storeLiveness(),
    everyKeyValueOperationReturns(),
  ],
  violates: [movementBounded],
})
