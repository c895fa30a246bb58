import { degrade, ms, scenario, seconds, uniform } from 'lightcone'
import {
  isUncertainSite,
  threePhaseCommit,
  threePhaseCommitProperties,
} from 'lightcone/three-phase-commit'

const { agreement, noReversal, commitOnlyIfAllVotedYes } = threePhaseCommitProperties

// T5, small: not a bug, and nothing fails. In an asynchronous system any timeout may fire before
// any message arrives, so slow sites are considered failed.
export default scenario({
  title: 'Three-phase commit splits the decision where messages can take longer than timeouts',
  nodes: {
    coordinator: threePhaseCommit({ participants: ['alice', 'bob'] }),
    alice: threePhaseCommit({ vote: 'yes' }),
    bob: threePhaseCommit({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  // The sites assume a 10 ms bound, but messages to bob take longer once he has voted.
  faults: [
    {
      when: ({ bob }) => isUncertainSite(bob),
      fault: degrade({ latency: uniform(ms(20), ms(150)) }, { to: ['bob'] }),
    },
  ],
  until: seconds(1),
  holds: [noReversal, commitOnlyIfAllVotedYes],
  violates: [agreement],
  verify: { timeouts: 2 },
})
