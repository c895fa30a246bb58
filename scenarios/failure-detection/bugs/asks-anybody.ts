import { at, cluster, ms, removeNode, scenario, seconds } from 'lightcone'
import { everybodyKnowsWhoHasGone, swim } from 'lightcone/failure-detection'

const others = ['n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8', 'n9', 'n10'] as const

export default scenario({
  title:
    'The last member picks probe targets at random, and detects some failures much later than round-robin would',
  nodes: cluster(10, swim({ period: ms(100), suspicion: 0, bug: 'asks-anybody' })),
  faults: others.map((member) => at(ms(1), removeNode(member))),
  until: seconds(3),
  // 2n − 1 periods for a group of 10, plus one for the last probe to time out.
  violates: [everybodyKnowsWhoHasGone(swim, others, { within: ms(2_000) })],
})
