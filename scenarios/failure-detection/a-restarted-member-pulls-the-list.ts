import { at, cluster, crash, ms, removeNode, scenario, seconds, sometimes } from 'lightcone'
import { standingOf, swim } from 'lightcone/failure-detection'

const gone = ['n2', 'n3', 'n4'] as const

export default scenario({ pushPull: 'on' }, ({ pushPull }) => ({
  title:
    'A member restarts long after gossip about three failures has ended, and learns of them by push-pull',
  nodes: cluster(
    16,
    swim({ period: ms(200), ...(pushPull === 'on' && { pushPullEvery: seconds(6) }) }),
  ),
  faults: [
    ...gone.map((member) => at(ms(100), removeNode(member))),
    at(seconds(6), crash('n1', { lasts: ms(1) })),
  ],
  until: seconds(7),
  reaches: [
    sometimes('a member suspects all three before it has asked two', swim, (members) =>
      members.some(
        (state) =>
          state.probes < 2 && gone.every((member) => standingOf(state, member) === 'suspect'),
      ),
    ),
  ],
}))
