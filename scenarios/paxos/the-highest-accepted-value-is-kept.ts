import { cluster, ms, partition, scenario, seconds, sometimes, uniform } from 'lightcone'
import {
  acceptor,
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
const fastLink = { latency: uniform(ms(1), ms(2)) }

export default scenario({
  title:
    'Acceptors have accepted different values: the next proposal keeps that of the highest ballot (P2c)',
  nodes: {
    p1: proposer({ acceptors, backOff: [ms(60), ms(70)] }),
    p2: proposer({ acceptors, backOff: [ms(100), ms(130)] }),
    ...cluster(3, acceptor({ learners }), 'a'),
    ...cluster(2, learner({ acceptors, proposers }), 'l'),
  },
  network: { latency: uniform(ms(5), ms(10)), links: { 'p1>a1': fastLink, 'a1>p1': fastLink } },
  // p1's proposal reaches only a1. While those two are partitioned, the others choose p2's value.
  faults: [
    {
      when: ({ a1 }) => a1.accepted !== null,
      fault: partition(
        [
          ['p1', 'a1', 'l2'],
          ['p2', 'a2', 'a3', 'l1'],
        ],
        { lasts: ms(140) },
      ),
    },
  ],
  until: seconds(3),
  holds: [
    learnersAgree,
    learnersValidity(proposers),
    oneValueChosenByAcceptors(3),
    ...paxosRulesOfRoles(3),
    everyLearnerDecides(),
  ],
  reaches: [
    sometimes('acceptors have accepted different values', acceptor, (all) => {
      const values = all.flatMap(({ accepted }) => (accepted === null ? [] : [accepted.value]))
      return new Set(values).size > 1
    }),
  ],
})
