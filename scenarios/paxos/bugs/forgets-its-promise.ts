import { clog, crash, ms, scenario, seconds, uniform } from 'lightcone'
import { oneValueChosenByPaxos, paxos, paxosAgreement, paxosValidity } from 'lightcone/paxos'

const bug = 'forgets-its-promise'
const proposers = ['n1', 'n2'] as const

export default scenario({
  title: 'A promise forgotten in a crash: an acceptor accepts what it promised to refuse',
  nodes: {
    n1: paxos({ bug, proposers, backOff: [ms(60), ms(70)] }),
    n2: paxos({ bug, proposers, backOff: [ms(70), ms(100)] }),
    n3: paxos({ bug, proposers }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    // Delay n1's proposal until the others have promised n2's higher ballot.
    {
      when: ({ n1 }) => n1.attempt?.promises === null,
      fault: clog(['n1'], ['n2', 'n3'], { lasts: ms(60) }),
    },
    // They accept n2's proposal, and crash.
    { when: ({ n2 }) => n2.accepted !== null, fault: crash('n2', { lasts: ms(1) }) },
    { when: ({ n3 }) => n3.accepted !== null, fault: crash('n3', { lasts: ms(1) }) },
    // Once n3 has accepted n1's proposal, it crashes again and has to relearn the chosen value.
    { when: ({ n3 }) => n3.accepted?.value === 'n1', fault: crash('n3', { lasts: ms(1) }) },
  ],
  until: seconds(3),
  holds: [paxosValidity(proposers)],
  violates: [paxosAgreement, oneValueChosenByPaxos(3)],
})
