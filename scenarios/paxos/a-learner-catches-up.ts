import { at, cluster, isolate, ms, scenario, seconds, uniform } from 'lightcone'
import {
  acceptor,
  acceptorPromisesKept,
  everyLearnerDecides,
  learner,
  learnersAgree,
  learnersValidity,
  oneValueChosenByAcceptors,
  paxosRulesOfRoles,
  proposer,
} from 'lightcone/paxos'

const acceptors = ['a1', 'a2', 'a3'] as const
const learners = ['l1', 'l2'] as const
const proposers = ['p1', 'p2'] as const

export default scenario({
  title:
    'With standalone roles, a learner that was partitioned asks the acceptors what was chosen (§2.3)',
  nodes: {
    ...cluster(2, proposer({ acceptors }), 'p'),
    ...cluster(3, acceptor({ learners }), 'a'),
    ...cluster(2, learner({ acceptors, proposers }), 'l'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [at(0, isolate('l2'))],
  healAt: seconds(2),
  until: seconds(4),
  holds: [
    learnersAgree,
    acceptorPromisesKept,
    learnersValidity(proposers),
    oneValueChosenByAcceptors(3),
    ...paxosRulesOfRoles(3),
    everyLearnerDecides({ within: seconds(1) }),
  ],
})
