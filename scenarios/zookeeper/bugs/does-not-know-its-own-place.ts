import {
  cluster,
  constant,
  crashes,
  everyWorkerHasItsTurns,
  guardedStore,
  lockWorker,
  ms,
  scenario,
  seconds,
} from 'lightcone'
import { zookeeper, zookeeperLock } from 'lightcone/zookeeper'

const ensemble = ['n1', 'n2', 'n3']
const worker = lockWorker(zookeeperLock)
const service = { servers: ensemble, bug: 'does-not-know-its-own-place' } as const

export default scenario({
  title: 'A client queues up twice, and waits for itself',
  nodes: {
    ...cluster(3, zookeeper({ tick: ms(500) })),
    ...cluster(3, worker({ service, store: 'store', turns: 5, thinkTime: [0, ms(50)] }), 'worker'),
    store: guardedStore(),
  },
  network: { latency: constant(ms(30)) },
  faults: [crashes({ nodes: ensemble, atMost: 3, every: ms(300), downFor: [ms(10), ms(50)] })],
  healAt: seconds(5),
  until: seconds(20),
  violates: [everyWorkerHasItsTurns()],
})
