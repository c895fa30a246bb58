import { at, cluster, ms, removeNode, scenario, seconds } from 'lightcone'
import { everybodyKnowsWhoHasGone, swim } from 'lightcone/failure-detection'

const bug = 'believes-no-death-of-the-same-incarnation'

export default scenario({
  title: 'Members ignore gossip about a failure, so each has to detect it by itself',
  nodes: cluster(30, swim({ period: ms(100), suspicion: 0, bug })),
  faults: [at(ms(1), removeNode('n1'))],
  until: seconds(3),
  violates: [everybodyKnowsWhoHasGone(swim, ['n1'], { within: ms(2_000) })],
})
