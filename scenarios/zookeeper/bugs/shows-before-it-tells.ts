import { cluster, constant, ms, registerWorkload, scenario, seconds } from 'lightcone'
import { notificationBeforeChange, zookeeper, zookeeperStoreClient } from 'lightcone/zookeeper'

const client = {
  servers: ['n1', 'n2', 'n3'],
  workload: registerWorkload({ keys: 2 }),
  watches: true,
} as const

export default scenario({
  title: 'A client reads a change before it is notified of it',
  nodes: {
    ...cluster(3, zookeeper({ tick: ms(100), bug: 'shows-before-it-tells' })),
    ...cluster(2, zookeeperStoreClient(client), 'c'),
  },
  network: { latency: constant(ms(5)) },
  until: seconds(2),
  violates: [notificationBeforeChange],
})
