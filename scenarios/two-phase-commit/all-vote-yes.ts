import { ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  coordinator,
  hasDecided,
  participant,
  twoPhaseCommitInvariants,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { commitIfAllVotedYes, allDecideAfterRepair, nonBlocking } = twoPhaseCommitProperties

export default scenario({
  title: 'When all vote yes and nothing fails, all commit',
  nodes: {
    coordinator: coordinator({ participants: ['alice', 'bob', 'carol'] }),
    alice: participant({ vote: 'yes' }),
    bob: participant({ vote: 'yes' }),
    carol: participant({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(5),
  holds: [
    ...twoPhaseCommitInvariants,
    commitIfAllVotedYes,
    allDecideAfterRepair(),
    nonBlocking(ms(30)),
  ],
  reaches: [
    sometimes('all commit', participant, (all) =>
      all.every((state) => hasDecided(state, 'commit')),
    ),
  ],
})
