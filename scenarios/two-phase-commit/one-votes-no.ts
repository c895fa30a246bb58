import { ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  coordinator,
  hasDecided,
  participant,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { agreement, noReversal, allDecideAfterRepair, nonBlocking } = twoPhaseCommitProperties

export default scenario({
  title: 'A single no vote makes all participants abort, including those that voted yes',
  nodes: {
    coordinator: coordinator({ participants: ['alice', 'bob', 'carol'] }),
    alice: participant({ vote: 'yes' }),
    bob: participant({ vote: 'no' }),
    carol: participant({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(5),
  holds: [agreement, noReversal, allDecideAfterRepair(), nonBlocking(ms(30))],
  reaches: [
    sometimes('all abort', participant, (all) => all.every((state) => hasDecided(state, 'abort'))),
  ],
})
