import {
  at,
  cluster,
  constant,
  degrade,
  ms,
  partitionOneWay,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import { fifoClientOrder, zookeeper, zookeeperStoreClient } from 'lightcone/zookeeper'

const client = {
  servers: ['n2', 'n1'],
  sessionTimeout: ms(600),
  workload: registerWorkload({ keys: 1 }),
  operations: 60,
  thinkTime: [0, ms(20)],
} as const

export default scenario({
  title:
    'A client leaves an unresponsive server, and its request there is executed after its newer requests',
  nodes: {
    ...cluster(3, zookeeper({ tick: ms(100), bug: 'hears-the-old-server' })),
    ...cluster(3, zookeeperStoreClient(client), 'c'),
  },
  network: { latency: constant(ms(2)) },
  faults: [
    at(seconds(1), degrade({ latency: constant(ms(800)) }, { from: ['n2'], to: ['n3'] })),
    at(ms(1_100), partitionOneWay(['n2'], ['c1', 'c2', 'c3'])),
  ],
  until: seconds(2),
  violates: [fifoClientOrder],
})
