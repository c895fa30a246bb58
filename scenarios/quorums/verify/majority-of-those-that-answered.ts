import { at, cluster, ms, partition, scenario, seconds, uniform } from 'lightcone'
import { acceptor, oneValueChosenByAcceptors, proposer } from 'lightcone/paxos'
import { hierarchical } from 'lightcone/quorums'

const quorums = hierarchical([['a1', 'a2', 'a3']], { bug: 'majority-of-those-that-answered' })
// Whether a value is chosen is checked on acceptor state, so no real learner is needed.
const learners = ['p1', 'p2'] as const

export default scenario({
  title: 'G2, small: the first responder counts as a majority of the responders',
  nodes: {
    ...cluster(2, proposer({ quorums, backOff: [ms(10), ms(40)] }), 'p'),
    ...cluster(3, acceptor({ learners }), 'a'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    at(
      0,
      partition(
        [
          ['p1', 'a1'],
          ['p2', 'a2', 'a3'],
        ],
        { lasts: ms(100) },
      ),
    ),
  ],
  until: seconds(1),
  violates: [oneValueChosenByAcceptors(quorums)],
  verify: { timeouts: { p1: 1, p2: 1 } },
})
