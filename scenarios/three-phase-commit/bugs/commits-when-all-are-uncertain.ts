import { crash, ms, scenario, seconds, uniform } from 'lightcone'
import {
  siteHasDecided,
  threePhaseCommit,
  threePhaseCommitProperties,
} from 'lightcone/three-phase-commit'

const { agreement, noReversal, commitOnlyIfAllVotedYes, nonBlocking } = threePhaseCommitProperties

export default scenario({
  title: '3PC-2: uncertain sites commit after the coordinator crashes, although one site voted no',
  nodes: {
    coordinator: threePhaseCommit({
      participants: ['alice', 'bob', 'carol'],
      sendingTime: ms(1),
      bug: 'commits-when-all-are-uncertain',
    }),
    alice: threePhaseCommit({ vote: 'yes', bug: 'commits-when-all-are-uncertain' }),
    bob: threePhaseCommit({ vote: 'yes', bug: 'commits-when-all-are-uncertain' }),
    carol: threePhaseCommit({ vote: 'no', bug: 'commits-when-all-are-uncertain' }),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [
    { when: ({ carol }) => siteHasDecided(carol, 'abort'), fault: crash('carol') },
    { when: ({ carol }) => siteHasDecided(carol, 'abort'), fault: crash('coordinator') },
  ],
  until: seconds(3),
  holds: [noReversal, nonBlocking(ms(500))],
  violates: [agreement, commitOnlyIfAllVotedYes],
})
