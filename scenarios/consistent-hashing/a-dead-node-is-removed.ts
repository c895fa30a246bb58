import {
  at,
  cluster,
  crash,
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
  storeAdministrator,
  storeInvariants,
  storeLiveness,
  storeNode,
  storeSafety,
} from 'lightcone/consistent-hashing'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5']

export default scenario({
  title:
    'A dead node is removed, and its ranges are re-replicated so that every key has N replicas again',
  nodes: {
    membership: membershipService({ members: servers }),
    ...cluster(5, storeNode({ membership: 'membership' })),
    administrator: storeAdministrator({
      membership: 'membership',
      changes: [{ after: seconds(1), leave: 'n4' }],
    }),
    ...cluster(
      3,
      keyValueClient({ servers, operations: 30, workload: registerWorkload({ keys: 12 }) }),
      'c',
    ),
  },
  faults: [at(ms(500), crash('n4'))],
  healAt: seconds(6),
  until: seconds(8),
  holds: [...storeSafety, ...storeInvariants, ...storeLiveness(), everyKeyValueOperationReturns()],
  reaches: [
    sometimes('complete without the dead node', membershipService, ([service]) =>
      Boolean(service?.view.complete && service.view.members.length === 4),
    ),
    sometimes(
      'its ranges have new replicas while it is dead',
      storeNode,
      (stores, nodes) =>
        nodes.some(({ id, up }) => id === 'n4' && !up) &&
        stores.some(({ received }) => received > 0),
    ),
  ],
})
