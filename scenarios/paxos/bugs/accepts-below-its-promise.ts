import { clog, cluster, crash, ms, scenario, seconds, uniform } from 'lightcone'
import {
  acceptor,
  learner,
  learnersAgree,
  learnersValidity,
  oneValueChosenByAcceptors,
  proposer,
} from 'lightcone/paxos'

const bug = 'accepts-below-its-promise'
const acceptors = ['a1', 'a2', 'a3'] as const
const learners = ['l1', 'l2'] as const
const proposers = ['p1', 'p2'] as const

export default scenario({
  title: 'An acceptor accepts below its promise: two values are chosen',
  nodes: {
    p1: proposer({ bug, acceptors, backOff: [ms(60), ms(70)] }),
    p2: proposer({ bug, acceptors, backOff: [ms(70), ms(100)] }),
    ...cluster(3, acceptor({ bug, learners }), 'a'),
    ...cluster(2, learner({ bug, acceptors, proposers }), 'l'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    // Delay p1's proposal until p2 has a higher promise and its own value is accepted.
    {
      when: ({ p1 }) => p1.attempt?.promises === null,
      fault: clog(['p1'], acceptors, { lasts: ms(60) }),
    },
    // One learner learns p2's value. The other is down, and queries the acceptors later.
    { when: ({ a1 }) => a1.accepted !== null, fault: crash('l2', { lasts: ms(60) }) },
  ],
  until: seconds(3),
  holds: [learnersValidity(proposers)],
  violates: [learnersAgree, oneValueChosenByAcceptors(3)],
})
