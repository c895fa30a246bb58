import { addNode, at, cluster, later, ms, removeNode, scenario, seconds } from 'lightcone'
import { everybodyKnowsWhoHasGone, swim } from 'lightcone/failure-detection'

const member = swim({ period: ms(100) })

export default scenario({
  title: 'Members join without being configured anywhere, and their failures are detected too',
  nodes: { ...cluster(6, member), ...cluster(2, later(member), 'late') },
  faults: [
    at(seconds(1), addNode('late1')),
    at(seconds(1), addNode('late2')),
    at(seconds(3), removeNode('late1')),
  ],
  healAt: ms(3_100),
  until: seconds(8),
  holds: [everybodyKnowsWhoHasGone(swim, ['late1'])],
})
