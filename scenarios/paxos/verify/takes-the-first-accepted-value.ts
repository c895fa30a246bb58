import { cluster, ms, partition, scenario, seconds, uniform } from 'lightcone'
import {
  type Acceptor,
  acceptor,
  compareBallots,
  oneValueChosenByAcceptors,
  proposer,
} from 'lightcone/paxos'

const bug = 'takes-the-first-accepted-value'
const acceptors = ['a1', 'a2', 'a3'] as const
// Whether a value is chosen is checked on acceptor state, so no real learner is needed.
const learners = ['p1', 'p2'] as const

/** Whether a proposal of that ballot, or of a higher one, was accepted. */
const hasAcceptedAtLeast = (round: number, name: string, ...states: readonly Acceptor[]) =>
  states.some(
    ({ accepted }) =>
      accepted !== null && compareBallots(accepted.ballot, { round, proposer: name }) >= 0,
  )

export default scenario({
  title:
    'P3, small: a proposer takes the first accepted value, where another one has been chosen since',
  nodes: {
    p1: proposer({ bug, acceptors, backOff: [ms(60), ms(70)] }),
    p2: proposer({ bug, acceptors, backOff: [ms(100), ms(130)] }),
    ...cluster(3, acceptor({ bug, learners }), 'a'),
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
          ['p1', 'a1'],
          ['p2', 'a2', 'a3'],
        ],
        { lasts: ms(100) },
      ),
    },
  ],
  until: seconds(3),
  violates: [oneValueChosenByAcceptors(3)],
  verify: {
    network: 'ordered',
    timeouts: { p1: 2, p2: 1 },
    symmetry: [acceptors],
    // Three proposals, each starting only after some acceptor has accepted the previous one.
    within: ({ p1, p2, a1, a2, a3 }) =>
      (p2.round === 0 || hasAcceptedAtLeast(1, 'p1', a1, a2, a3)) &&
      (p1.round < 2 || hasAcceptedAtLeast(1, 'p2', a1, a2, a3)),
  },
})
