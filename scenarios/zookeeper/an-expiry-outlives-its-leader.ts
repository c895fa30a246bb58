import { at, crash, delayMessages, ms, partitionOneWay, scenario } from 'lightcone'
import { zookeeperCluster } from 'lightcone/zookeeper'
import { create, createNetwork, createSessionUsers, read } from './scripted-users.ts'

const { nodes } = zookeeperCluster({ tick: ms(100), syncLimit: 10, finalizeWait: ms(30) })

const users = createSessionUsers({
  user: {
    events: [
      ['opened', 500, 520],
      // The next leader still has the session, but the client must not resume it.
      ['expired', 2_700, 2_800],
      ['opened', 2_750, 3_000],
      // The new session survives a lost connection.
      ['disconnected', 3_800, 4_150],
      ['resumed', 3_800, 4_300],
      // The leader expires it, and the follower tells the client before its own timer does.
      ['expired', 5_500, 6_050],
      ['opened', 7_000, 7_450],
    ],
    steps: [
      [600, create('/mine', { ephemeral: true }), '/mine'],
      [2_100, create('/refused'), ['sessionExpired', 2_200, 2_350]],
      [3_200, read('exists', '/mine'), 'present'],
      [4_500, read('getChildren', '/'), '[]'],
      // The old session's timer must not fail a request that waits for the new one.
      [6_100, create('/queued'), ['/queued', 7_000, 7_450]],
    ],
  },
})

/** Delays n1's reports of session activity to the leader, while n1 still answers pings. */
const delayTouches = (time: number, by: number) =>
  at(ms(time), delayMessages({ type: 'touch', from: ['n1'], by: ms(by), lasts: ms(400), count: 1 }))

export default scenario({
  title: 'A client abandons a session that a leader expired, even if the expiry is never committed',
  nodes: { ...nodes, ...users.nodes },
  network: createNetwork(5_000),
  faults: [
    ...users.faults,
    delayTouches(1_000, 1_050),
    // The proposal to close the session is lost, and n3 crashes before it is retransmitted.
    at(ms(1_800), partitionOneWay(['n3'], ['n1', 'n2'], { lasts: ms(350) })),
    at(ms(2_400), crash('n3', { lasts: ms(600) })),
    at(ms(3_500), delayMessages({ type: 'pong', by: ms(320), count: 1 })),
    delayTouches(4_900, 2_100),
  ],
  until: ms(7_500),
  holds: users.holds,
})
