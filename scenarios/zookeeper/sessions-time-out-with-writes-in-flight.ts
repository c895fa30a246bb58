import { at, cluster, delayMessages, ms, scenario, seconds, sometimes } from 'lightcone'
import { zookeeperCluster } from 'lightcone/zookeeper'
import { listMemberProperties, member } from './group-member.ts'

const { nodes, client } = zookeeperCluster({ servers: 1, tick: ms(100) })

export default scenario({
  title: 'Sessions time out with writes in flight, and no write that takes effect is called failed',
  nodes: { ...nodes, ...cluster(3, member({ ...client, sessionTimeout: ms(600) }), 'm') },
  // A session's timeout counts from the request to connect, so little of it remains.
  faults: ['connected', 'reply'].map((type) => at(0, delayMessages({ type, by: ms(500) }))),
  healAt: seconds(4),
  until: seconds(8),
  holds: listMemberProperties(seconds(6)),
  reaches: [sometimes('a client loses its session')],
})
