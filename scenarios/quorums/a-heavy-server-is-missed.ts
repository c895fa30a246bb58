import { at, cluster, crash, ms, scenario, seconds, uniform } from 'lightcone'
import {
  everyPaxosNodeDecides,
  oneValueChosenByPaxos,
  paxos,
  paxosAgreement,
} from 'lightcone/paxos'
import { weighted } from 'lightcone/quorums'

const quorums = weighted({ n1: 3, n2: 1, n3: 1 })

export default scenario({
  title: 'A heavy weight makes n1 indispensable: without it, the other two servers decide nothing',
  nodes: cluster(3, paxos({ quorums })),
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [at(0, crash('n1'))],
  until: seconds(3),
  holds: [paxosAgreement, oneValueChosenByPaxos(quorums)],
  violates: [everyPaxosNodeDecides()],
})
