import { crash, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  isUncertainSite,
  threePhaseCommit,
  threePhaseCommitInvariants,
  threePhaseCommitProperties,
} from 'lightcone/three-phase-commit'

const { nonBlocking } = threePhaseCommitProperties

// Two-phase commit blocks here. If some site has the pre-commit, all commit. If none has, no site
// can have committed, and all abort.
export default scenario({
  title:
    'Three-phase commit does not block when the coordinator dies before deciding: the others decide',
  nodes: {
    coordinator: threePhaseCommit({ participants: ['alice', 'bob'], sendingTime: ms(1) }),
    alice: threePhaseCommit({ vote: 'yes' }),
    bob: threePhaseCommit({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [
    {
      when: ({ alice, bob }) => isUncertainSite(alice) && isUncertainSite(bob),
      fault: crash('coordinator'),
      delay: ms(4),
    },
  ],
  until: seconds(10),
  holds: [...threePhaseCommitInvariants, nonBlocking(ms(200))],
  reaches: [
    sometimes('an elected coordinator asks for states'),
    sometimes('all who are up are uncertain, and abort'),
    sometimes('who is committable makes the uncertain so'),
  ],
})
