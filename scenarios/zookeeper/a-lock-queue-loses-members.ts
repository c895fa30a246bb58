import { at, delayMessages, isolate, ms, scenario } from 'lightcone'
import { oneLiveSessionPerLock, zookeeperCluster } from 'lightcone/zookeeper'
import { createLockUsers, createNetwork, lock, unlock } from './scripted-users.ts'

const { nodes } = zookeeperCluster({ servers: 1, tick: ms(100), finalizeWait: ms(30) })
const name = '/shop/orders'

const users = createLockUsers({
  // She loses the lock with her session, before the next client gets it.
  ann: { steps: [[600, lock(name), 'token 1', ['lost', 1_700, 1_710]]] },
  // His withdrawal wakes cat, who must go on waiting.
  bob: {
    steps: [
      [700, lock(name)],
      [900, unlock(name), 'unlocked'],
    ],
  },
  // A repeated request keeps its position, and only the latest caller gets the response.
  cat: {
    steps: [
      [750, lock(name)],
      [950, lock(name), ['token 3', 1_710, 2_010]],
      [3_200, unlock(name), 'unlocked'],
    ],
  },
  // His session expires while he waits, so he queues again behind eve.
  dan: {
    steps: [
      [800, lock(name), ['token 7', 3_400, 3_430]],
      [3_600, unlock(name), 'unlocked'],
    ],
  },
  eve: {
    steps: [
      // The znode of a nested lock takes a sequence number, but is not in the queue.
      [820, lock(`${name}/0000000000`), 'token 1'],
      [850, lock(name), ['token 6', 3_200, 3_230]],
      [3_400, unlock(name), 'unlocked'],
    ],
  },
  // dan's znode is deleted after she lists the queue, and before she can watch it.
  fay: { steps: [[3_550, lock(name), ['token 8', 3_650, 3_690]]] },
})

export default scenario({
  title: 'A lock passes down its queue as clients withdraw, release and lose their sessions',
  nodes: { ...nodes, ...users.nodes },
  network: createNetwork(5_000),
  faults: [
    ...users.faults,
    at(ms(1_000), isolate('ann')),
    at(ms(1_000), isolate('dan', { lasts: ms(850) })),
    at(ms(3_555), delayMessages({ type: 'reply', to: ['fay'], by: ms(100), lasts: ms(2) })),
  ],
  until: ms(3_800),
  holds: [...users.holds, oneLiveSessionPerLock],
})
