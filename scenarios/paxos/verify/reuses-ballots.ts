import { cluster, crash, degrade, ms, scenario, seconds, uniform } from 'lightcone'
import { acceptor, oneValueChosenByAcceptors, proposer } from 'lightcone/paxos'

const bug = 'reuses-ballots'
const acceptors = ['a1', 'a2', 'a3'] as const

export default scenario({
  title: 'P5, small: a proposer that restarts uses its first ballot again, for another value',
  nodes: {
    p1: proposer({ bug, acceptors, values: ['apples', 'pears'], backOff: [ms(60), ms(80)] }),
    // Whether a value is chosen is checked on acceptor state, so no real learner is needed.
    ...cluster(3, acceptor({ bug, learners: ['p1'] }), 'a'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    // The proposal is delayed, so p1 crashes and sends new prepare requests before it arrives.
    {
      when: ({ p1 }) => p1.attempt?.promises?.length === 1,
      fault: degrade({ latency: uniform(ms(95), ms(115)) }, { from: ['p1'], lasts: ms(10) }),
    },
    { when: ({ p1 }) => p1.attempt?.promises === null, fault: crash('p1', { lasts: ms(1) }) },
  ],
  until: seconds(1),
  violates: [oneValueChosenByAcceptors(3)],
  verify: { timeouts: { p1: 2 }, crashes: 1, mayCrash: ['p1'], symmetry: [acceptors] },
})
