import { crash, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  coordinator,
  isUncertain,
  participant,
  twoPhaseCommitInvariants,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { allDecideAfterRepair } = twoPhaseCommitProperties

export default scenario({
  title:
    'Blocked participants decide as soon as the coordinator recovers, whether or not it had logged a decision',
  nodes: {
    coordinator: coordinator({ participants: ['alice', 'bob'] }),
    alice: participant({ vote: 'yes' }),
    bob: participant({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    // Some votes arrive before the crash, some not.
    {
      when: ({ alice, bob }) => isUncertain(alice) && isUncertain(bob),
      fault: crash('coordinator'),
      delay: ms(7),
    },
  ],
  healAt: seconds(5),
  until: seconds(10),
  holds: [...twoPhaseCommitInvariants, allDecideAfterRepair()],
  reaches: [
    sometimes('an uncertain participant asks for the decision'),
    sometimes('the coordinator presumes abort'),
  ],
})
