import { at, crash, delayMessages, ms, partition, scenario, sometimes } from 'lightcone'
import { zookeeperCluster } from 'lightcone/zookeeper'
import { create, createNetwork, createSessionUsers, read } from './scripted-users.ts'

const { nodes } = zookeeperCluster({ tick: ms(100), finalizeWait: ms(30), snapCount: 1 })

const users = createSessionUsers({
  // It moves to n1, which has all that the client has seen only from a snapshot.
  moving: {
    servers: ['n1', 'n2'],
    sessionTimeout: ms(2_000),
    steps: [
      [900, create('/a'), '/a'],
      [1_100, create('/b'), '/b'],
      // n2 forwards this write, which reaches the leader after the next one.
      [1_800, create('/late'), ['connectionLoss', 1_800, 1_950]],
      [1_810, read('exists', '/'), ['connectionLoss', 1_800, 1_950]],
      [2_200, create('/c'), '/c'],
      [3_200, read('getChildren', '/'), '[a,b,c]'],
    ],
  },
  // The late write holds up n2's reports of this session. Its client is not told of the expiry,
  // and asks to resume the session.
  expiring: {
    servers: ['n2'],
    events: [
      ['opened', 500, 520],
      ['disconnected', 2_900, 3_300],
      ['expired', 2_900, 3_350],
      ['opened', 2_900, 3_450],
    ],
    steps: [],
  },
})

export default scenario({
  title:
    'A session moves to another server, and the leader refuses a late write and a closed session',
  nodes: { ...nodes, ...users.nodes },
  network: createNetwork(100),
  faults: [
    ...users.faults,
    at(0, crash('n1', { lasts: ms(1_400) })),
    at(ms(1_800), delayMessages({ type: 'submit', from: ['n2'], by: ms(1_100), count: 1 })),
    at(ms(1_802), partition([['moving'], ['n2']])),
    at(ms(1_800), delayMessages({ type: 'expired', by: ms(1_000), count: 1 })),
  ],
  until: ms(3_500),
  holds: users.holds,
  reaches: [sometimes('a follower is sent a snapshot')],
})
