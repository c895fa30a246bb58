import { at, delayMessages, ms, scenario, seconds } from 'lightcone'
import { oneLiveSessionPerLock, zookeeperCluster } from 'lightcone/zookeeper'
import { createLockUsers, createNetwork, cutLink, lock, unlock } from './scripted-users.ts'

const { nodes } = zookeeperCluster({ tick: ms(1_000), finalizeWait: ms(30) })
const session = { servers: ['n3'], sessionTimeout: seconds(20) }

const users = createLockUsers({
  ann: {
    ...session,
    steps: [
      [600, lock('a'), 'token 1'],
      [700, unlock('a'), 'unlocked'],
      // She withdraws while her znode is uncommitted. Without a `sync` she would leave it behind.
      [1_200, lock('a')],
      [1_300, unlock('a'), 'unlocked'],
      // She reconnects while her znode is uncommitted. Without a `sync` she would create another.
      [2_200, lock('a'), ['token 4', 2_700, 2_750]],
      [2_300, lock('other'), ['token 1', 2_700, 2_780]],
      // The request that deletes her znode is lost, and she repeats it.
      [3_200, unlock('a'), 'unlocked'],
    ],
  },
  bob: {
    ...session,
    steps: [
      [1_800, lock('a'), 'token 3'],
      [1_900, unlock('a'), 'unlocked'],
      [2_900, lock('a'), ['token 5', 3_300, 3_450]],
    ],
  },
})

/** Delays the commit of the znode for a lock requested at `time`, after its first `sync`. */
const delayCreation = (time: number) =>
  at(ms(time + 4), delayMessages({ type: 'zab.ack', by: ms(500), count: 1 }))

export default scenario({
  title: 'A lock client that loses its connection neither leaves a znode behind nor creates two',
  nodes: { ...nodes, ...users.nodes },
  network: createNetwork(100),
  faults: [
    ...users.faults,
    delayCreation(1_200),
    cutLink(1_300, 'ann', 'n3'),
    delayCreation(2_200),
    cutLink(2_300, 'ann', 'n3'),
    // Between the response to her `getChildren` and the arrival of her `delete`.
    cutLink(3_205.5, 'ann', 'n3'),
  ],
  until: ms(3_600),
  holds: [...users.holds, oneLiveSessionPerLock],
})
