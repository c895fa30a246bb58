import { crash, eventually, ms, scenario, seconds, uniform } from 'lightcone'
import {
  coordinator,
  hasDecided,
  isUncertain,
  participant,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { agreement, noReversal, commitOnlyIfAllVotedYes } = twoPhaseCommitProperties

// T4, not a bug: the participants keep asking each other, and none knows the decision.
export default scenario({
  title: 'Two-phase commit blocks if the coordinator fails permanently before deciding',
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
  until: seconds(10),
  holds: [agreement, noReversal, commitOnlyIfAllVotedYes],
  violates: [
    eventually(
      'every participant decides',
      participant,
      (participants) =>
        participants.every((state) => hasDecided(state, 'commit') || hasDecided(state, 'abort')) ||
        'somebody is blocked',
    ),
  ],
  verify: { network: 'set', crashes: 1, restarts: 0, mayCrash: ['coordinator'] },
})
