import {
  cluster,
  crashes,
  listAppendTransactions,
  ms,
  scenario,
  seconds,
  serializable,
  transactionalRegisters,
  transactionClient,
} from 'lightcone'
import { threePhaseCommit, threePhaseCommitInvariants } from 'lightcone/three-phase-commit'

const sites = ['north', 'south'] as const
const site = threePhaseCommit({ resource: transactionalRegisters(), bound: ms(20) })

export default scenario({
  title: 'Sites that coordinate for each other, and crash, keep transactions strictly serializable',
  nodes: {
    north: site,
    south: site,
    ...cluster(
      4,
      transactionClient({
        coordinators: sites,
        workload: listAppendTransactions(sites),
        operations: 15,
      }),
      'client',
    ),
  },
  faults: [crashes({ atMost: 2, every: ms(100), downFor: [ms(1), ms(200)] })],
  healAt: seconds(2),
  until: seconds(12),
  holds: [
    ...threePhaseCommitInvariants,
    serializable('list-append', { level: 'strict-serializable' }),
  ],
})
