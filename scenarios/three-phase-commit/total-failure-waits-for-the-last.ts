import { crash, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  isCommittable,
  threePhaseCommit,
  threePhaseCommitInvariants,
  threePhaseCommitProperties,
} from 'lightcone/three-phase-commit'

const { allDecideAfterRepair, nonBlocking } = threePhaseCommitProperties

// The coordinator fails as soon as alice has the pre-commit, and then bob. When they recover, they
// must wait for alice, who failed last and may have committed.
export default scenario({
  title:
    'After a total failure, recovered sites wait for the last site to fail, which alone knows the outcome',
  nodes: {
    coordinator: threePhaseCommit({ participants: ['alice', 'bob'], sendingTime: ms(1) }),
    alice: threePhaseCommit({ vote: 'yes' }),
    bob: threePhaseCommit({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [
    { when: ({ alice }) => isCommittable(alice), fault: crash('coordinator', { lasts: ms(300) }) },
    {
      when: ({ alice }) => isCommittable(alice),
      fault: crash('bob', { lasts: ms(300) }),
      delay: ms(1),
    },
    // After 50 ms alice suspects the coordinator, and after 20 ms more bob.
    {
      when: ({ alice }) => alice.log.some(({ type }) => type === 'up'),
      fault: crash('alice'),
      delay: ms(10),
    },
  ],
  healAt: seconds(5),
  until: seconds(7),
  holds: [...threePhaseCommitInvariants, allDecideAfterRepair(ms(200))],
  violates: [nonBlocking()],
  reaches: [sometimes('after a total failure the last to fail decide')],
})
