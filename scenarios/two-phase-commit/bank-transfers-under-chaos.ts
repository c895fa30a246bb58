import {
  chaos,
  cluster,
  ledger,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  transactionClient,
  transferTransactions,
} from 'lightcone'
import {
  coordinator,
  participant,
  twoPhaseCommitInvariants,
  twoPhaseCommitProperties,
} from 'lightcone/two-phase-commit'

const { moneyConserved, allDecideAfterRepair, commitsAreForgotten } = twoPhaseCommitProperties

const workload = transferTransactions({
  north: ['n1', 'n2'],
  south: ['s1', 's2'],
  west: ['w1', 'w2'],
})

export default scenario({
  title: 'Banks transfer money with two-phase commit under chaos, and the total is conserved',
  nodes: {
    ...cluster(2, coordinator(), 'c'),
    north: participant({ resource: ledger({ n1: 50, n2: 50 }) }),
    south: participant({ resource: ledger({ s1: 50, s2: 50 }) }),
    west: participant({ resource: ledger({ w1: 50, w2: 50 }) }),
    ...cluster(3, transactionClient({ coordinators: ['c1', 'c2'], workload }), 'client'),
  },
  network: { duplication: percent(2), loss: percent(1) },
  faults: [chaos({ atMost: 3, every: ms(250), lastFor: [ms(1), ms(500)] })],
  healAt: seconds(2),
  until: seconds(20),
  holds: [...twoPhaseCommitInvariants, moneyConserved, allDecideAfterRepair(), commitsAreForgotten],
  reaches: [
    sometimes('a client hears of a commit', transactionClient, (clients) =>
      clients.some(({ committed }) => committed > 0),
    ),
    sometimes('a client hears of an abort', transactionClient, (clients) =>
      clients.some(({ aborted }) => aborted > 0),
    ),
    sometimes('an uncertain participant asks for the decision'),
    sometimes('a participant learns the decision from another'),
    sometimes('the coordinator presumes abort'),
  ],
})
