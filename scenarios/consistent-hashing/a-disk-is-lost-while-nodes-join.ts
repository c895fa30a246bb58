import {
  always,
  cluster,
  crashes,
  eventually,
  everyKeyValueOperationReturns,
  keyValueClient,
  ms,
  percent,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
  wipe,
} from 'lightcone'
import {
  membershipService,
  storeAdministrator,
  storeInvariants,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']

// n2 loses its disk before any node has installed view 2, and is rebuilt in a later view. The
// exception is an incarnation that is admitted as n2's first, because every `hello` of the previous
// one was lost. That one never served, so nothing was lost with it.
const wipedNodeIsNotCounted = always(
  'who has lost its disk has no say',
  { services: membershipService, stores: storeNode },
  ({ services, stores }) =>
    stores.every(
      ({ view, handedOver, operations }) =>
        view?.number !== 2 ||
        ![handedOver, ...operations.flatMap(({ answered, holders }) => [answered, holders])]
          .flat()
          .includes('n2'),
    ) || services[0]!.admitted.n2?.[0] === stores.find(({ id }) => id === 'n2')!.incarnation,
)

const membersMatchRequests = eventually(
  'the members are as asked',
  membershipService,
  ([service]) => {
    const members = service!.view.members.map(({ id }) => id).sort()
    return `${members}` === 'n2,n3,n4,n5,n6' || `the members are ${members.join(', ')}`
  },
)

export default scenario({
  title:
    'A node loses its disk while others join, and again during its rebuild, while the membership service keeps crashing',
  nodes: {
    membership: membershipService({ members: servers.slice(0, 4) }),
    ...cluster(6, storeNode({ membership: 'membership', repairEvery: seconds(1) })),
    // The second and third changes queue behind the first.
    administrator: storeAdministrator({
      membership: 'membership',
      changes: [
        { after: ms(500), join: { id: 'n5' } },
        { after: ms(1), join: { id: 'n6' } },
        { after: ms(1), leave: 'n1' },
      ],
    }),
    ...cluster(
      4,
      keyValueClient({
        servers,
        operations: 25,
        thinkTime: [0, ms(30)],
        workload: registerWorkload({ keys: 8 }),
      }),
      'c',
    ),
  },
  // Message loss leaves many writes on only two of three replicas for a while.
  network: { loss: percent(10) },
  faults: [
    { when: ({ membership }) => membership.view.number === 2, fault: wipe('n2', { lasts: ms(1) }) },
    {
      when: ({ n2 }) => n2.view?.rebuilding.includes('n2') === true,
      fault: wipe('n2', { lasts: ms(1) }),
    },
    crashes({ nodes: ['membership'], every: ms(100), downFor: [ms(1), ms(50)], atMost: 1 }),
  ],
  healAt: seconds(3),
  // Anti-entropy picks a random peer each second, so no bound on repair is certain. A replica that
  // lacks a write is still behind after one more second with a probability of about 0.4.
  until: seconds(20),
  holds: [
    ...storeSafety,
    ...storeInvariants,
    ...storeLiveness(),
    membersMatchRequests,
    wipedNodeIsNotCounted,
    everyKeyValueOperationReturns(),
  ],
  reaches: [
    sometimes('a node that lost its disk has its keys again', storeNode, (stores) =>
      stores.some(({ id, boots, received }) => id === 'n2' && boots === 1 && received > 0),
    ),
  ],
})
