import {
  cluster,
  everyKeyValueOperationReturns,
  keyValueClient,
  ms,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  membershipService,
  type PlacementName,
  storeAdministrator,
  storeInvariants,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']

/** Creates a scenario in which a sixth node joins a store with the given placement. */
export const createJoinScenario = (title: string, placement: PlacementName) =>
  scenario({
    title,
    nodes: {
      membership: membershipService({ members: servers.slice(0, 5) }),
      ...cluster(6, storeNode({ membership: 'membership', placement })),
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
      ...storeSafety,
      ...storeInvariants,
      ...storeLiveness(),
      everyKeyValueOperationReturns(),
    ],
    reaches: [
      sometimes('the new node has received keys', storeNode, (stores) =>
        stores.some(({ id, received }) => id === 'n6' && received > 0),
      ),
    ],
  })

export default createJoinScenario(
  'A node joins: about K/n keys move to it, no other key moves, and reads and writes continue',
  'ring',
)
