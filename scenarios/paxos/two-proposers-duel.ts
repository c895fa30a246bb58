import { cluster, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import { everyPaxosNodeDecides, paxos, paxosInvariants, paxosValidity } from 'lightcone/paxos'

export default scenario({
  title:
    'Two proposers duel: each outbids the other, until their random back-offs let one finish (§2.4)',
  nodes: cluster(3, paxos({ proposers: ['n1', 'n2'], backOff: [ms(5), ms(40)] })),
  network: { latency: uniform(ms(4), ms(12)) },
  until: seconds(10),
  holds: [
    ...paxosInvariants(3),
    paxosValidity(['n1', 'n2']),
    everyPaxosNodeDecides({ within: seconds(9) }),
  ],
  reaches: [sometimes('a proposer tries a higher ballot')],
})
