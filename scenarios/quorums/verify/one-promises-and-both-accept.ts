import { cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { acceptor, oneValueChosenByAcceptors, proposer } from 'lightcone/paxos'
import { flexible } from 'lightcone/quorums'

const acceptors = ['a1', 'a2'] as const
const quorums = flexible({ servers: acceptors, phase1: 1, phase2: 2 })
// Whether a value is chosen is checked on acceptor state, so no real learner is needed.
const learners = ['p1', 'p2'] as const

export default scenario({
  title: 'Two acceptors, small: one promise is enough if both must accept',
  nodes: {
    ...cluster(2, proposer({ quorums, backOff: [ms(10), ms(20)] }), 'p'),
    ...cluster(2, acceptor({ learners }), 'a'),
  },
  network: { latency: uniform(ms(1), ms(25)) },
  until: seconds(1),
  holds: [oneValueChosenByAcceptors(quorums)],
  verify: { timeouts: { p1: 1, p2: 1 }, symmetry: [acceptors] },
})
