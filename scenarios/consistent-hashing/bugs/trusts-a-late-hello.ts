import { at, cluster, constant, degrade, ms, partition, scenario, seconds, wipe } from 'lightcone'
import {
  membershipService,
  nodesServeOnlyAfterTransfer,
  storeNode,
} from 'lightcone/consistent-hashing'

const bug = 'trusts-a-late-hello'

export default scenario({
  title:
    "H5: a dead incarnation's late hello ends a rebuild, and the live one serves without its keys",
  nodes: {
    membership: membershipService({ members: ['n1', 'n2', 'n3'], bug }),
    ...cluster(3, storeNode({ membership: 'membership', bug })),
  },
  faults: [
    // n2 loses its disk twice. The `hello` of the incarnation in between takes 600 ms.
    at(
      ms(500),
      degrade({ latency: constant(ms(600)) }, { from: ['n2'], to: ['membership'], lasts: ms(20) }),
    ),
    at(ms(500), wipe('n2', { lasts: ms(10) })),
    at(ms(530), wipe('n2', { lasts: ms(10) })),
    // When it arrives, the live incarnation is still waiting for n1's keys.
    at(ms(500), partition([['n1'], ['n2']], { lasts: seconds(1) })),
  ],
  until: seconds(2),
  violates: [nodesServeOnlyAfterTransfer],
})
