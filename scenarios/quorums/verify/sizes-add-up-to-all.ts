import { clog, cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { acceptor, oneValueChosenByAcceptors, proposer } from 'lightcone/paxos'
import { flexible } from 'lightcone/quorums'

const acceptors = ['a1', 'a2', 'a3'] as const
const quorums = flexible({ servers: acceptors, phase1: 2, phase2: 1, bug: 'sizes-add-up-to-all' })
// Whether a value is chosen is checked on acceptor state, so no real learner is needed.
const learners = ['p1', 'p2'] as const

export default scenario({
  title: 'G1, small: two of three promise, and the third one has accepted another value',
  nodes: {
    ...cluster(2, proposer({ quorums, backOff: [ms(10), ms(40)] }), 'p'),
    ...cluster(3, acceptor({ learners }), 'a'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  // At first, p1's proposal reaches only a1.
  faults: [
    {
      when: ({ p1 }) => p1.attempt?.promises === null,
      fault: clog(['p1'], ['a2', 'a3'], { lasts: ms(60) }),
    },
  ],
  until: seconds(1),
  violates: [oneValueChosenByAcceptors(quorums)],
  verify: { timeouts: { p1: 1, p2: 1 }, symmetry: [acceptors] },
})
