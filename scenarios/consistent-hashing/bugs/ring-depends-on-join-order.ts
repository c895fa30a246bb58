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
  sameMembersPlaceAlike,
  storeAdministrator,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5']

export default scenario({
  title: 'H3: a node leaves and rejoins, and the same members now place keys differently',
  nodes: {
    membership: membershipService({ members: servers }),
    ...cluster(5, storeNode({ membership: 'membership', bug: 'ring-depends-on-join-order' })),
    administrator: storeAdministrator({
      membership: 'membership',
      changes: [
        { after: ms(500), leave: 'n2' },
        { after: ms(500), join: { id: 'n2' } },
      ],
    }),
    ...cluster(
      3,
      keyValueClient({ servers, operations: 20, workload: registerWorkload({ keys: 10 }) }),
      'c',
    ),
  },
  healAt: seconds(4),
  until: seconds(6),
  // The members after the one that left are renumbered, so bounded movement fails too.
  holds: [
    ...storeSafety.filter(
      (property) => property !== sameMembersPlaceAlike && property !== movementBounded,
    ),
    ...storeLiveness(),
    everyKeyValueOperationReturns(),
  ],
  violates: [sameMembersPlaceAlike],
})
