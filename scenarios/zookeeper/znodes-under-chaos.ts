import { chaos, cluster, ms, orderedSequential, scenario, seconds, sometimes } from 'lightcone'
import {
  everyStoreOperationReturns,
  fifoClientOrder,
  notificationBeforeChange,
  zabInvariants,
  zookeeper,
  zookeeperStoreClient,
} from 'lightcone/zookeeper'

const ensemble = ['n1', 'n2', 'n3', 'n4', 'n5'] as const

export default scenario({
  title: 'Clients read from any server and never see older data, under chaos',
  nodes: {
    ...cluster(5, zookeeper({ tick: ms(200), snapCount: 4 })),
    ...cluster(
      3,
      zookeeperStoreClient({
        servers: ensemble,
        operations: 20,
        sessionTimeout: seconds(1),
        watches: true,
      }),
      'c',
    ),
  },
  faults: [chaos()],
  healAt: seconds(6),
  until: seconds(20),
  holds: [
    ...zabInvariants,
    fifoClientOrder,
    notificationBeforeChange,
    orderedSequential(),
    everyStoreOperationReturns(),
  ],
  reaches: [
    sometimes('a client loses its session'),
    sometimes('a session expires'),
    sometimes('a follower is sent a snapshot'),
  ],
})
