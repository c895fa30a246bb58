import { crash, ms, scenario, seconds, uniform } from 'lightcone'
import {
  coordinator,
  isUncertain,
  participant,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { agreement, noReversal, commitOnlyIfAllVotedYes, allDecideAfterRepair, nonBlocking } =
  twoPhaseCommitProperties

// T4, not a bug: a participant that voted yes depends on the crashed coordinator, and decides once
// it recovers.
export default scenario({
  title: 'Two-phase commit blocks while the coordinator is down, and decides when it is back',
  nodes: {
    coordinator: coordinator({ participants: ['alice', 'bob'] }),
    alice: participant({ vote: 'yes' }),
    bob: participant({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  // In some seeds it has decided just before it dies, so that there is a decision to agree on.
  faults: [
    {
      when: ({ alice, bob }) => isUncertain(alice) && isUncertain(bob),
      fault: crash('coordinator'),
      delay: ms(4),
    },
  ],
  healAt: seconds(10),
  until: seconds(20),
  holds: [agreement, noReversal, commitOnlyIfAllVotedYes, allDecideAfterRepair()],
  violates: [nonBlocking()],
  verify: { network: 'set', crashes: 1 },
})
