import { cluster, ms, partition, scenario, seconds, uniform } from 'lightcone'
import {
  acceptor,
  learner,
  learnersAgree,
  learnersValidity,
  oneValueChosenByAcceptors,
  proposer,
} from 'lightcone/paxos'

const bug = 'takes-the-first-accepted-value'
const acceptors = ['a1', 'a2', 'a3'] as const
const learners = ['l1', 'l2'] as const
const proposers = ['p1', 'p2'] as const

export default scenario({
  title:
    'The first accepted value instead of that of the highest ballot: a chosen value is overridden',
  nodes: {
    p1: proposer({ bug, acceptors, backOff: [ms(60), ms(70)] }),
    p2: proposer({ bug, acceptors, backOff: [ms(100), ms(130)] }),
    ...cluster(3, acceptor({ bug, learners }), 'a'),
    ...cluster(2, learner({ bug, acceptors, proposers }), 'l'),
  },
  network: {
    latency: uniform(ms(5), ms(10)),
    links: {
      'p1>a1': { latency: uniform(ms(1), ms(2)) },
      'a1>p1': { latency: uniform(ms(1), ms(2)) },
    },
  },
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
  holds: [learnersValidity(proposers)],
  violates: [learnersAgree, oneValueChosenByAcceptors(3)],
})
