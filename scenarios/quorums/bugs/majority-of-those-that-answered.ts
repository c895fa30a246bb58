import { at, cluster, ms, partition, scenario, seconds, uniform } from 'lightcone'
import { oneValueChosenByPaxos, paxos, paxosAgreement, paxosValidity } from 'lightcone/paxos'
import { hierarchical } from 'lightcone/quorums'

const zones = [
  ['n1', 'n2'],
  ['n3', 'n4'],
  ['n5', 'n6'],
]
const quorums = hierarchical(zones, { bug: 'majority-of-those-that-answered' })

export default scenario({
  title:
    "The first responder counts as its zone's majority, so two disjoint sets of servers both decide",
  nodes: cluster(6, paxos({ quorums, backOff: [ms(5), ms(40)] })),
  network: { latency: uniform(ms(1), ms(10)) },
  // Partition the first server of each zone from the second.
  faults: [
    at(
      0,
      partition(
        [
          ['n1', 'n3', 'n5'],
          ['n2', 'n4', 'n6'],
        ],
        { lasts: ms(200) },
      ),
    ),
  ],
  until: seconds(3),
  holds: [paxosValidity(zones.flat())],
  violates: [paxosAgreement, oneValueChosenByPaxos(quorums)],
})
