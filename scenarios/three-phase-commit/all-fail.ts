import { crashes, ms, scenario, seconds, sometimes, transactionClient, uniform } from 'lightcone'
import {
  threePhaseCommit,
  threePhaseCommitInvariants,
  threePhaseCommitProperties,
} from 'lightcone/three-phase-commit'

const { allDecideAfterRepair } = threePhaseCommitProperties

const site = threePhaseCommit({ bound: ms(30), sendingTime: ms(3) })
const everyone = { alice: null, bob: null, carol: null }

// The assumptions hold, except that all sites may fail. Some then block, but agreement holds.
export default scenario({
  title:
    'All sites crash and recover at any time, and they agree once the last to fail have recovered',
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
  faults: [crashes({ atMost: 4, every: ms(50), downFor: [ms(1), ms(500)] })],
  healAt: seconds(2),
  until: seconds(3),
  holds: [...threePhaseCommitInvariants, allDecideAfterRepair(seconds(1))],
  reaches: [
    sometimes('an elected coordinator asks for states'),
    sometimes('all who are up are uncertain, and abort'),
    sometimes('a recovered site asks for the decision'),
    sometimes('after a total failure the last to fail decide'),
  ],
})
