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
  uniform,
} from 'lightcone'
import {
  membershipService,
  preferenceList,
  storeAdministrator,
  storeInvariants,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const members = ['n1', 'n2', 'n3', 'n4']
const guests = ['n5', 'n6', 'n7', 'n8']

const guestsStayAway = eventually('who has left stays away', membershipService, ([service]) => {
  const { view } = service!
  const current = view.members.map(({ id }) => id).join(', ')
  return current === members.join(', ') || `the members are ${current}`
})

const quorumsAreOfOneView = always(
  'only replicas of its view count for an operation, each once',
  storeNode,
  (stores) =>
    stores.every(({ settings, view, operations }) =>
      operations.every(({ key, answered, holders }) => {
        const replicas = preferenceList(settings, view!.members, key)
        return [answered, holders].every(
          (counted) => replicas.filter((node) => counted.includes(node)).length === counted.length,
        )
      }),
    ),
)

export default scenario({
  title:
    'A restarted coordinator gets responses to old requests, and the membership service gets duplicate changes',
  nodes: {
    membership: membershipService({ members, replicas: 4 }),
    // In quorums of three, a replica that is counted twice is seen before the operation ends.
    ...cluster(
      8,
      storeNode({ membership: 'membership', replicas: 4, readQuorum: 3, writeQuorum: 3 }),
    ),
    administrator: storeAdministrator({
      membership: 'membership',
      changes: guests.flatMap((id) => [
        { after: ms(100), join: { id } },
        { after: ms(1), leave: id },
      ]),
    }),
    ...cluster(
      5,
      keyValueClient({
        servers: ['n1'],
        operations: 30,
        thinkTime: [0, ms(10)],
        workload: registerWorkload({ keys: 4 }),
      }),
      'c',
    ),
  },
  network: {
    latency: uniform(ms(1), ms(40)),
    duplication: percent(10),
    // A copy of a request to join may come after the request to leave.
    links: {
      'administrator>membership': { latency: uniform(ms(1), ms(600)), duplication: percent(100) },
    },
  },
  faults: [crashes({ nodes: ['n1'], every: ms(80), downFor: [ms(1), ms(2)], atMost: 1 })],
  healAt: seconds(4),
  // Thirty operations take about six seconds, and a client may have all of them left at healAt.
  until: seconds(12),
  holds: [
    ...storeSafety,
    ...storeInvariants,
    ...storeLiveness(),
    guestsStayAway,
    quorumsAreOfOneView,
    everyKeyValueOperationReturns(),
  ],
})
