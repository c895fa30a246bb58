import {
  chaos,
  cluster,
  everyWorkerHasItsTurns,
  fencingTokensIncrease,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { oneLiveSessionPerLock, zookeeper, zookeeperLock } from 'lightcone/zookeeper'

const ensemble = ['n1', 'n2', 'n3']
const worker = lockWorker(zookeeperLock)

export default scenario({
  title: 'Workers using the lock recipe get exclusive access to a store under chaos',
  nodes: {
    ...cluster(3, zookeeper({ tick: ms(200), snapCount: 4 })),
    ...cluster(
      3,
      worker({ service: { servers: ensemble, sessionTimeout: seconds(1) }, store: 'store' }),
      'worker',
    ),
    store: guardedStore(),
  },
  faults: [chaos()],
  healAt: seconds(6),
  until: seconds(20),
  holds: [
    oneLiveSessionPerLock,
    fencingTokensIncrease,
    mutualExclusionAtStore,
    everyWorkerHasItsTurns(),
  ],
  reaches: [sometimes('a worker has the lock'), sometimes('a session expires')],
})
