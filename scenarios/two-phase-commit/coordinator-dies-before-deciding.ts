import { crash, ms, scenario, seconds, uniform } from 'lightcone'
import {
  coordinator,
  isUncertain,
  participant,
  twoPhaseCommitInvariants,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { nonBlocking } = twoPhaseCommitProperties

// T4, not a bug: a unilateral decision could be wrong here, so the participants block.
export default scenario({
  title: 'Two-phase commit blocks when the coordinator dies before deciding, and stays safe',
  nodes: {
    coordinator: coordinator({ participants: ['alice', 'bob'] }),
    alice: participant({ vote: 'yes' }),
    bob: participant({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  // In some seeds the coordinator decides just before it crashes, and the decision spreads to all
  // participants.
  faults: [
    {
      when: ({ alice, bob }) => isUncertain(alice) && isUncertain(bob),
      fault: crash('coordinator'),
      delay: ms(4),
    },
  ],
  until: seconds(60),
  holds: [...twoPhaseCommitInvariants],
  violates: [nonBlocking()],
})
