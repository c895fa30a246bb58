import { cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { acceptor, oneValueChosenByAcceptors, proposer } from 'lightcone/paxos'

const bug = 'majority-off-by-one'
const acceptors = ['a1', 'a2', 'a3'] as const
// Whether a value is chosen is checked on acceptor state, so no real learner is needed.
const learners = ['p1', 'p2'] as const

export default scenario({
  title: 'P2, small: one promise of three is counted as a majority',
  nodes: {
    p1: proposer({ bug, acceptors, backOff: [ms(60), ms(70)] }),
    p2: proposer({ bug, acceptors, backOff: [ms(80), ms(120)] }),
    ...cluster(3, acceptor({ bug, learners }), 'a'),
  },
  network: {
    latency: uniform(ms(1), ms(10)),
    // a3 receives p2's messages before p1's proposal.
    links: { 'p1>a3': { latency: uniform(ms(60), ms(100)) } },
  },
  until: seconds(1),
  violates: [oneValueChosenByAcceptors(3)],
  verify: { timeouts: { p1: 1, p2: 1 }, symmetry: [acceptors] },
})
