import {
  at,
  cluster,
  everyKeyValueOperationReturns,
  keyValueClient,
  ms,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
  wipe,
} from 'lightcone'
import {
  membershipService,
  storeInvariants,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const servers = ['n1', 'n2', 'n3', 'n4']

export default scenario({
  title: 'A node loses its disk, and serves nothing until a new view has restored all its keys',
  nodes: {
    membership: membershipService({ members: servers }),
    ...cluster(4, storeNode({ membership: 'membership' })),
    ...cluster(
      3,
      keyValueClient({ servers, operations: 30, workload: registerWorkload({ keys: 8 }) }),
      'c',
    ),
  },
  faults: [at(ms(1_500), wipe('n2', { lasts: ms(300) }))],
  healAt: seconds(4),
  until: seconds(8),
  holds: [...storeSafety, ...storeInvariants, ...storeLiveness(), everyKeyValueOperationReturns()],
  reaches: [
    sometimes('the wiped node has its keys again', storeNode, (stores) =>
      stores.some(({ id, boots, received }) => id === 'n2' && boots === 1 && received > 0),
    ),
  ],
})
