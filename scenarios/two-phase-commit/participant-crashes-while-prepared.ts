import { crash, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  coordinator,
  isUncertain,
  participant,
  twoPhaseCommitInvariants,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { allDecideAfterRepair, nonBlocking } = twoPhaseCommitProperties

export default scenario({
  title:
    'A participant that crashes after voting yes finds the vote in its log, and requests the decision',
  nodes: {
    coordinator: coordinator({ participants: ['alice', 'bob'] }),
    alice: participant({ vote: 'yes' }),
    bob: participant({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    { when: ({ alice }) => isUncertain(alice), fault: crash('alice', { lasts: seconds(1) }) },
  ],
  healAt: seconds(3),
  until: seconds(8),
  holds: [...twoPhaseCommitInvariants, allDecideAfterRepair(), nonBlocking()],
  reaches: [sometimes('an uncertain participant asks for the decision')],
})
