import { eventually, scenario, seconds } from 'lightcone'
import {
  coordinator,
  hasDecided,
  participant,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { agreement, noReversal, commitOnlyIfAllVotedYes } = twoPhaseCommitProperties

export default scenario({
  title: 'Two-phase commit: every participant eventually decides if crashed nodes recover',
  nodes: {
    coordinator: coordinator({ participants: ['alice', 'bob'] }),
    alice: participant({ vote: 'yes' }),
    bob: participant({ vote: 'yes' }),
  },
  until: seconds(10),
  holds: [
    agreement,
    noReversal,
    commitOnlyIfAllVotedYes,
    eventually('every participant decides', participant, (participants, nodes) => {
      const waiting = participants.findIndex(
        (state) => !hasDecided(state, 'commit') && !hasDecided(state, 'abort'),
      )
      return waiting < 0 || `${nodes[waiting]!.id} has not`
    }),
  ],
  // In a set network, retransmissions add no new states.
  verify: { network: 'set', crashes: 1 },
})
