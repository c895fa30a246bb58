import {
  chaos,
  cluster,
  everyKeyValueOperationReturns,
  keyValueClient,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  membershipService,
  storeInvariants,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5']

export default scenario({
  title: 'Overlapping quorums with read write-back stay linearizable under chaos',
  nodes: {
    membership: membershipService({ members: servers }),
    ...cluster(5, storeNode({ membership: 'membership' })),
    ...cluster(4, keyValueClient({ servers, operations: 15 }), 'c'),
  },
  faults: [chaos()],
  healAt: seconds(7),
  until: seconds(12),
  holds: [
    ...storeSafety,
    ...storeInvariants,
    ...storeLiveness(),
    everyKeyValueOperationReturns({ within: seconds(4) }),
  ],
  reaches: [sometimes('read writes back'), sometimes('replica repaired')],
})
