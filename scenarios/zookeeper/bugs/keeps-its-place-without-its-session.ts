import {
  at,
  cluster,
  constant,
  guardedStore,
  isolate,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  scenario,
  seconds,
} from 'lightcone'
import { zookeeper, zookeeperLock } from 'lightcone/zookeeper'

const ensemble = ['n1', 'n2', 'n3']
const worker = lockWorker(zookeeperLock)
const service = {
  servers: ensemble,
  sessionTimeout: seconds(1),
  bug: 'keeps-its-place-without-its-session',
} as const
const workerOptions = { service, store: 'store', turns: 1, writes: 40 } as const

export default scenario({
  title:
    'A client gets the lock through a znode of its expired session, and another client gets it too',
  nodes: {
    ...cluster(3, zookeeper({ tick: ms(500) })),
    first: worker({ ...workerOptions, thinkTime: [0, 0], writes: 55 }),
    second: worker({ ...workerOptions, thinkTime: [ms(400), ms(400)] }),
    third: worker({ ...workerOptions, thinkTime: [ms(600), ms(600)] }),
    store: guardedStore({ checksTokens: false }),
  },
  network: { latency: constant(ms(5)) },
  faults: [at(ms(2_000), isolate('second', { lasts: ms(1_100) }))],
  until: seconds(8),
  violates: [mutualExclusionAtStore],
})
