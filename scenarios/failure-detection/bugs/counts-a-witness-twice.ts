import { at, cluster, ms, removeNode, scenario, seconds } from 'lightcone'
import { swim, witnessesDiffer } from 'lightcone/failure-detection'

export default scenario({
  title: "One member's repeated suspicion is counted as several independent confirmations",
  nodes: cluster(8, swim({ period: ms(100), lifeguard: true, bug: 'counts-a-witness-twice' })),
  faults: [at(seconds(1), removeNode('n1'))],
  until: seconds(4),
  violates: [witnessesDiffer],
})
