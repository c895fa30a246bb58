import { clog, cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { oneValueChosenByPaxos, paxos, paxosAgreement, paxosValidity } from 'lightcone/paxos'
import { flexible } from 'lightcone/quorums'

const quorums = flexible({
  servers: ['n1', 'n2', 'n3'],
  phase1: 2,
  phase2: 1,
  bug: 'sizes-add-up-to-all',
})

export default scenario({
  title: 'With quorums of two and one out of three, a new proposer can miss an accepted value',
  nodes: cluster(3, paxos({ quorums, backOff: [ms(5), ms(40)] })),
  network: { latency: uniform(ms(1), ms(10)) },
  // n1 accepts its own proposal, which reaches the others late.
  faults: [
    {
      when: ({ n1 }) => n1.attempt?.promises === null,
      fault: clog(['n1'], ['n2', 'n3'], { lasts: ms(60) }),
    },
  ],
  until: seconds(3),
  holds: [paxosValidity(['n1', 'n2', 'n3'])],
  violates: [paxosAgreement, oneValueChosenByPaxos(quorums)],
})
