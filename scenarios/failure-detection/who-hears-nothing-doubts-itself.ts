import { at, cluster, ms, partitionOneWay, scenario, seconds } from 'lightcone'
import { nobodyIsGivenUp, swim } from 'lightcone/failure-detection'

const member = swim({ period: ms(100), suspicion: 4, lifeguard: true })
const group = cluster(20, member)
const healthy = Object.keys(group) as (keyof typeof group)[]
const deaf = ['deaf1', 'deaf2', 'deaf3'] as const

export default scenario({
  title:
    'Lifeguard: members that receive nothing suspect everyone, but unconfirmed suspicions are refuted in time',
  nodes: { ...group, ...cluster(3, member, 'deaf') },
  faults: [at(seconds(1), partitionOneWay(healthy, deaf))],
  until: seconds(5),
  // Gossip reaches everybody only with high probability: in 5 of 2,500 seeds, one member misses a
  // refutation. The bound is under 1 % of the 380 pairs. Without Lifeguard the median is about 20.
  holds: [nobodyIsGivenUp(swim, { by: healthy, of: healthy, exceptions: 3 })],
})
