import { clog, cluster, crash, ms, scenario, seconds, uniform } from 'lightcone'
import { acceptor, oneValueChosenByAcceptors, proposer } from 'lightcone/paxos'

const bug = 'forgets-its-promise'
const acceptors = ['a1', 'a2', 'a3'] as const
// Whether a value is chosen is checked on acceptor state, so no real learner is needed.
const learners = ['p1', 'p2'] as const

export default scenario({
  title: 'P1, small: a crash makes an acceptor accept what it had promised to refuse',
  nodes: {
    p1: proposer({ bug, acceptors, backOff: [ms(60), ms(70)] }),
    p2: proposer({ bug, acceptors, backOff: [ms(70), ms(100)] }),
    ...cluster(3, acceptor({ bug, learners }), 'a'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    // Delay p1's proposal until p2 has a higher promise and the acceptors have crashed.
    {
      when: ({ p1 }) => p1.attempt?.promises === null,
      fault: clog(['p1'], acceptors, { lasts: ms(60) }),
    },
    { when: ({ a1 }) => a1.accepted !== null, fault: crash('a1', { lasts: ms(1) }) },
    { when: ({ a2 }) => a2.accepted !== null, fault: crash('a2', { lasts: ms(1) }) },
  ],
  until: seconds(1),
  violates: [oneValueChosenByAcceptors(3)],
  verify: { timeouts: { p1: 1, p2: 1 }, crashes: 1, mayCrash: ['a2'], symmetry: [['a1', 'a3']] },
})
