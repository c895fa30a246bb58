import { cluster, ms, orderedSequential, registerWorkload, scenario, seconds } from 'lightcone'
import {
  fifoClientOrder,
  notificationBeforeChange,
  type ZookeeperServer,
  zookeeper,
  zookeeperStoreClient,
} from 'lightcone/zookeeper'

const client = (
  server: string,
  input: { f: 'read'; key: string } | { f: 'write'; key: string; value: string },
) =>
  zookeeperStoreClient({
    servers: [server],
    workload: { ...registerWorkload(), next: () => input },
    operations: 2,
    thinkTime: [0, 0],
    sessionTimeout: ms(600),
    watches: true,
  })

/** Clients wait until their server has a leader. */
const isReady = ({ reign }: ZookeeperServer, { type }: { type: string }) =>
  type !== 'connect' || reign !== null

export default scenario({
  title: 'In any message order, a watcher on a follower is notified of a change before it reads it',
  nodes: {
    ...cluster(2, zookeeper({ tick: ms(200), finalizeWait: ms(100) })),
    writer: client('n2', { f: 'write', key: 'k', value: 'new' }),
    reader: client('n1', { f: 'read', key: 'k' }),
  },
  until: seconds(1),
  holds: [fifoClientOrder, notificationBeforeChange, orderedSequential()],
  verify: {
    network: 'ordered',
    breaks: 0,
    clock: { tick: ms(100), until: ms(100) },
    receives: { n1: isReady, n2: isReady },
  },
})
