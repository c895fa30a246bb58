import {
  cluster,
  crashes,
  ledger,
  ms,
  scenario,
  seconds,
  sometimes,
  transactionClient,
  transferTransactions,
  us,
} from 'lightcone'
import {
  threePhaseCommit,
  threePhaseCommitInvariants,
  threePhaseCommitProperties,
} from 'lightcone/three-phase-commit'

const { moneyConserved, allDecideAfterRepair } = threePhaseCommitProperties

const workload = transferTransactions({
  north: ['n1', 'n2'],
  south: ['s1', 's2'],
  west: ['w1', 'w2'],
})
const timing = { bound: ms(20), sendingTime: us(100) }

// Every message, including its time in the outbox, takes less than the bound. There is no loss or
// partition.
export default scenario({
  title: 'Banks transfer money among themselves while they crash, and the total is conserved',
  nodes: {
    north: threePhaseCommit({ resource: ledger({ n1: 50, n2: 50 }), ...timing }),
    south: threePhaseCommit({ resource: ledger({ s1: 50, s2: 50 }), ...timing }),
    west: threePhaseCommit({ resource: ledger({ w1: 50, w2: 50 }), ...timing }),
    ...cluster(
      3,
      transactionClient({ coordinators: ['north', 'south', 'west'], workload }),
      'client',
    ),
  },
  faults: [crashes({ atMost: 3, every: ms(50), downFor: [ms(1), ms(300)] })],
  healAt: seconds(2),
  until: seconds(12),
  holds: [...threePhaseCommitInvariants, moneyConserved, allDecideAfterRepair()],
  reaches: [
    sometimes('a client hears of a commit', transactionClient, (clients) =>
      clients.some(({ committed }) => committed > 0),
    ),
    sometimes('a client hears of an abort', transactionClient, (clients) =>
      clients.some(({ aborted }) => aborted > 0),
    ),
    sometimes('an elected coordinator asks for states'),
    sometimes('a recovered site asks for the decision'),
    sometimes('after a total failure the last to fail decide'),
  ],
})
