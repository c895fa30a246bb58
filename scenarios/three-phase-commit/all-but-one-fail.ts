import { crashes, ms, scenario, seconds, sometimes, transactionClient, uniform } from 'lightcone'
import {
  threePhaseCommit,
  threePhaseCommitInvariants,
  threePhaseCommitProperties,
} from 'lightcone/three-phase-commit'

const { nonBlocking } = threePhaseCommitProperties

const site = threePhaseCommit({ bound: ms(30), sendingTime: ms(3) })
const everyone = { alice: null, bob: null, carol: null }

// The protocol's assumptions hold: sites only crash and recover their logs; every message,
// including its time in the outbox, takes less than the bound; there is no loss or partition; and
// one site never fails.
export default scenario({
  title:
    'All sites but one crash and recover at any time, and every running site soon reaches the same decision',
  nodes: {
    coordinator: site,
    alice: site,
    bob: site,
    carol: site,
    client: transactionClient({
      coordinators: ['coordinator'],
      workload: { name: 'everyone', next: () => null, work: () => everyone, output: () => null },
      operations: 15,
      timeout: ms(100),
      thinkTime: [ms(20), ms(60)],
    }),
  },
  network: { latency: uniform(ms(1), ms(4)) },
  faults: [
    crashes({
      nodes: ['coordinator', 'alice', 'bob'],
      atMost: 3,
      every: ms(80),
      downFor: [ms(1), ms(100)],
    }),
  ],
  until: seconds(3),
  holds: [...threePhaseCommitInvariants, nonBlocking(seconds(1))],
  reaches: [
    sometimes('an elected coordinator asks for states'),
    sometimes('all who are up are uncertain, and abort'),
    sometimes('who is committable makes the uncertain so'),
    sometimes('a recovered site asks for the decision'),
  ],
})
