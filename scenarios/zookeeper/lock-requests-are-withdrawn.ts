import { cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { zookeeperCluster, zookeeperLock } from 'lightcone/zookeeper'
import { defineImpatientLocker } from '../chubby/impatient-locker.ts'

const { nodes, client } = zookeeperCluster({ servers: 1, finalizeWait: ms(30) })
const { locker, properties, goals } = defineImpatientLocker(zookeeperLock, client)

export default scenario({
  title: 'Clients withdraw requests for a ZooKeeper lock and ask again',
  nodes: { ...nodes, ...cluster(3, locker(), 'locker') },
  network: { latency: uniform(ms(1), ms(5)) },
  until: seconds(5),
  holds: properties,
  reaches: goals,
})
