import {
  chaos,
  cluster,
  crashes,
  everyWorkerHasItsTurns,
  fencingTokensIncrease,
  guardedStore,
  lateMessages,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  orderedSequential,
  partitions,
  percent,
  registerWorkload,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  everyStoreOperationReturns,
  type ZookeeperBug,
  zookeeperCluster,
  zookeeperLock,
  zookeeperStoreClient,
} from 'lightcone/zookeeper'
import { counterProperties, counterUser } from './counter-user.ts'

const worker = lockWorker(zookeeperLock)

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    size: 3,
    snapCount: 4,
    sessionMs: 600,
    load: 'all',
    writes: 4,
    diskMs: 0,
    lossPercent: 0,
  },
  ({ bug, size, snapCount, sessionMs, load, writes, diskMs, lossPercent }) => {
    const planted = bug === '' ? {} : { bug: bug as ZookeeperBug }
    const { nodes, servers, client, safety, liveness } = zookeeperCluster({
      servers: size,
      tick: ms(100),
      syncLimit: 4,
      finalizeWait: ms(30),
      snapCount,
      ...planted,
    })
    const session = { ...client, sessionTimeout: ms(sessionMs) }
    const has = (kind: string) => load === 'all' || load === kind
    const count = load === 'all' ? 1 : 3
    const workload = registerWorkload({ keys: 2 })
    const clients = {
      ...(has('znodes') &&
        cluster(
          count,
          zookeeperStoreClient({ ...session, workload, watches: true, operations: 20 }),
          'c',
        )),
      ...(has('locks') &&
        cluster(
          count,
          worker({
            service: { ...session, ...planted },
            lock: '/locks/store',
            store: 'store',
            turns: writes > 4 ? 1 : 4,
            writes,
          }),
          'w',
        )),
      ...(has('counter') && cluster(count, counterUser(session), 'u')),
    }
    // A store client that restarts forgets its last zxid, so its reads could go back.
    const everyone = [...servers, ...Object.keys(clients).filter((id) => !id.startsWith('c'))]
    return {
      title:
        'ZooKeeper keeps its guarantees for random options, sizes and loads, under chaos, late messages and clock faults',
      swarm: {
        size: [1, 2, 3, 3, 3, 5],
        snapCount: [2, 8, 1_000],
        sessionMs: [600, 2_000],
        load: ['znodes', 'znodes', 'locks', 'locks', 'counter', 'counter', 'all'],
        writes: [4, 20],
        diskMs: [0, 0, 0, 2],
        lossPercent: [0, 0, 1],
      },
      nodes: { ...nodes, ...clients, store: guardedStore() },
      network: {
        latency: uniform(ms(1), ms(5)),
        loss: percent(lossPercent),
        duplication: percent(lossPercent),
      },
      storage: { persist: ms(diskMs) },
      faults: [
        chaos({
          nodes: everyone,
          atMost: everyone.length,
          every: ms(300),
          lastFor: [ms(5), seconds(1)],
          include: ['clockJump', 'clockDrift'],
        }),
        partitions({
          nodes: [...servers, ...Object.keys(clients)],
          every: seconds(1),
          lastFor: [ms(200), seconds(1)],
          shapes: ['isolate'],
        }),
        crashes({ nodes: servers, atMost: size, every: seconds(1), downFor: [ms(5), ms(300)] }),
        lateMessages({ every: ms(150), by: [ms(20), seconds(1)] }),
      ],
      healAt: seconds(4),
      until: seconds(14),
      holds: [
        ...safety,
        ...liveness,
        ...(has('znodes') ? [orderedSequential(), everyStoreOperationReturns()] : []),
        ...(has('locks')
          ? [fencingTokensIncrease, mutualExclusionAtStore, everyWorkerHasItsTurns()]
          : []),
        ...(has('counter') ? counterProperties : []),
      ],
      reaches: [sometimes('a session expires'), sometimes('a leader steps down')],
    }
  },
)
