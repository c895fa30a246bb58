import { cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { oneValueChosenByPaxos, paxos, paxosAgreement, paxosValidity } from 'lightcone/paxos'

export default scenario({
  title: 'An off-by-one majority lets one acceptor of three decide alone',
  nodes: cluster(3, paxos({ bug: 'majority-off-by-one', backOff: [ms(5), ms(40)] })),
  network: {
    latency: uniform(ms(1), ms(10)),
    // n2 learns late what the others have chosen.
    links: {
      'n1>n2': { latency: uniform(ms(30), ms(50)) },
      'n3>n2': { latency: uniform(ms(30), ms(50)) },
    },
  },
  until: seconds(3),
  holds: [paxosValidity(['n1', 'n2', 'n3'])],
  violates: [paxosAgreement, oneValueChosenByPaxos(3)],
})
