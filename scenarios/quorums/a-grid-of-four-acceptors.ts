import { at, cluster, crash, ms, scenario, seconds, uniform } from 'lightcone'
import {
  acceptor,
  everyLearnerDecides,
  learner,
  learnersAgree,
  oneValueChosenByAcceptors,
  paxosRulesOfRoles,
  proposer,
} from 'lightcone/paxos'
import { grid } from 'lightcone/quorums'

const quorums = grid([
  ['a1', 'a2'],
  ['a3', 'a4'],
])
const learners = ['l1'] as const
const proposers = ['p1', 'p2'] as const

export default scenario({
  title: 'Four acceptors in a grid: a row is a phase 1 quorum, and a column a phase 2 quorum',
  nodes: {
    ...cluster(2, proposer({ quorums }), 'p'),
    ...cluster(4, acceptor({ learners }), 'a'),
    ...cluster(1, learner({ quorums, proposers }), 'l'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  // The row a1, a2 and the column a1, a3 remain.
  faults: [at(0, crash('a4'))],
  until: seconds(5),
  holds: [
    learnersAgree,
    oneValueChosenByAcceptors(quorums),
    ...paxosRulesOfRoles(quorums),
    everyLearnerDecides(),
  ],
})
