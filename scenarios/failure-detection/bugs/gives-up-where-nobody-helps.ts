import { at, cluster, ms, removeNode, scenario, seconds } from 'lightcone'
import { everybodyKnowsWhoHasGone, swim } from 'lightcone/failure-detection'

export default scenario({
  title:
    'One of two members fails, and the other never suspects it because no indirect probe is possible',
  nodes: cluster(2, swim({ period: ms(100), bug: 'gives-up-where-nobody-helps' })),
  faults: [at(ms(500), removeNode('n1'))],
  until: seconds(3),
  violates: [everybodyKnowsWhoHasGone(swim, ['n1'], { within: ms(2_000) })],
})
