import { scenario, seconds } from 'lightcone'
import { coordinator, participant, twoPhaseCommitInvariants } from 'lightcone/two-phase-commit'

export default scenario({
  title:
    'Two-phase commit keeps its invariants when any message arrives late or again, across a crash',
  nodes: {
    coordinator: coordinator({ participants: ['alice', 'bob'] }),
    alice: participant({ vote: 'yes' }),
    bob: participant({ vote: 'yes' }),
  },
  until: seconds(1),
  holds: twoPhaseCommitInvariants,
  verify: { network: 'duplicating', crashes: 1 },
})
