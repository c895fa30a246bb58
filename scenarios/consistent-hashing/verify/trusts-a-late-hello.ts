import { at, cluster, constant, degrade, ms, partition, scenario, seconds, wipe } from 'lightcone'
import {
  membershipService,
  nodesServeOnlyAfterTransfer,
  storeNode,
} from 'lightcone/consistent-hashing'

const bug = 'trusts-a-late-hello'
const members = [
  { id: 'n1', weight: 1 },
  { id: 'n2', weight: 1 },
]

export default scenario({
  title: 'H5, small: a late hello completes the view that is rebuilding n2, before n2 has its keys',
  nodes: {
    membership: membershipService({ members, replicas: 2, bug }),
    ...cluster(2, storeNode({ membership: 'membership', replicas: 2, virtualNodes: 8, bug })),
  },
  faults: [
    at(
      ms(100),
      degrade({ latency: constant(ms(200)) }, { from: ['n2'], to: ['membership'], lasts: ms(20) }),
    ),
    at(ms(100), wipe('n2', { lasts: ms(10) })),
    at(ms(130), wipe('n2', { lasts: ms(10) })),
    at(ms(100), partition([['n1'], ['n2']], { lasts: ms(400) })),
  ],
  until: seconds(1),
  violates: [nodesServeOnlyAfterTransfer],
  // The model checker does not wipe disks, so it starts where the faults above lead: incarnation 3
  // of n2 is being rebuilt, and the `hello` of incarnation 2 has just arrived.
  verify: {
    crashes: 0,
    timeouts: 0,
    initial: [
      {
        n1: { incarnation: 1 },
        n2: { incarnation: 3 },
        membership: {
          view: { number: 2, members, base: members, rebuilding: ['n2'], complete: false },
          admitted: { n1: [1], n2: [1, 3] },
          queue: [{ rebuild: 'n2', incarnation: 2 }],
        },
      },
    ],
  },
})
