import { at, delayMessages, ms, partition, scenario } from 'lightcone'
import { notificationBeforeChange, zookeeperCluster } from 'lightcone/zookeeper'
import {
  create,
  createNetwork,
  createSessionUsers,
  cutLink,
  read,
  watch,
} from './scripted-users.ts'

const { nodes } = zookeeperCluster({ tick: ms(400), finalizeWait: ms(30) })

const opened = ['opened', 500, 520] as const
const onBreak = (text: string) => [text, 1_100, 1_110] as const
const resumed = ['resumed', 1_100, 1_230] as const

const users = createSessionUsers({
  // n1 loses this write with its forwarding connection, and still follows n3.
  writer: {
    events: [opened, onBreak('disconnected'), resumed],
    connectionsMax: 2,
    steps: [
      [1_000, create('/lost'), onBreak('connectionLoss')],
      [1_010, read('exists', '/lost'), onBreak('connectionLoss')],
      [1_400, create('/lost'), '/lost'],
    ],
  },
  watcher: {
    events: [opened, onBreak('disconnected'), resumed],
    steps: [[600, watch('exists', '/lost'), 'absent', ['created', 1_400, 1_420]]],
  },
  // Its own connection breaks. The timers of that connection must not disturb the next, slow one.
  slow: {
    servers: ['n2'],
    events: [opened, ['disconnected', 1_300, 1_310], ['resumed', 1_800, 1_920]],
    connectionsMax: 2,
    steps: [
      [1_200, read('exists', '/lost'), ['connectionLoss', 1_300, 1_310]],
      [1_500, read('exists', '/lost'), ['present', 1_800, 1_920]],
    ],
  },
  // Its first connection fails, and the request waits for the second.
  early: { servers: ['n2'], steps: [[510, read('exists', '/'), ['present', 600, 720]]] },
  bystander: { servers: ['n2'], events: [opened], connectionsMax: 1, steps: [] },
  // It may start with n2, which it cannot reach.
  roaming: { servers: ['n2', 'n3'], events: [['opened', 500, 730]], connectionsMax: 2, steps: [] },
})

export default scenario({
  title: 'A follower that loses its forwarding connection makes its clients reconnect',
  nodes: { ...nodes, ...users.nodes },
  network: createNetwork(100),
  faults: [
    ...users.faults,
    cutLink(500, 'early', 'n2'),
    cutLink(1_000, 'n1', 'n3'),
    cutLink(1_200, 'slow', 'n2'),
    at(ms(1_200), delayMessages({ type: 'connected', to: ['slow'], by: ms(500), count: 1 })),
    at(0, partition([['roaming'], ['n2']])),
  ],
  until: ms(3_000),
  holds: [...users.holds, notificationBeforeChange],
})
