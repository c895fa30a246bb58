import { ms, partition, scenario, seconds, uniform } from 'lightcone'
import {
  isCommittable,
  threePhaseCommit,
  threePhaseCommitProperties,
} from 'lightcone/three-phase-commit'

const { agreement, noReversal, commitOnlyIfAllVotedYes, nonBlocking } = threePhaseCommitProperties

// T5, not a bug: the protocol assumes that a silent site has failed, but here it is only
// partitioned. The coordinator's side has the pre-commit and commits; the other side does not, and
// aborts.
export default scenario({
  title:
    'A partition during pre-commit splits the decision, because three-phase commit assumes no partitions',
  nodes: {
    coordinator: threePhaseCommit({ participants: ['alice', 'bob', 'carol'], sendingTime: ms(1) }),
    alice: threePhaseCommit({ vote: 'yes' }),
    bob: threePhaseCommit({ vote: 'yes' }),
    carol: threePhaseCommit({ vote: 'yes' }),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [
    {
      when: ({ coordinator }) => isCommittable(coordinator),
      fault: partition(
        [
          ['coordinator', 'alice'],
          ['bob', 'carol'],
        ],
        { lasts: seconds(1) },
      ),
    },
  ],
  healAt: seconds(2),
  until: seconds(3),
  holds: [noReversal, commitOnlyIfAllVotedYes, nonBlocking(ms(200))],
  violates: [agreement],
})
