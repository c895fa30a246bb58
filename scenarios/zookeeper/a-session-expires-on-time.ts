import { at, clockJump, delayMessages, isolate, ms, scenario, seconds } from 'lightcone'
import { notificationBeforeChange, zookeeperCluster } from 'lightcone/zookeeper'
import {
  create,
  createNetwork,
  createSessionUsers,
  read,
  setData,
  watch,
} from './scripted-users.ts'

const { nodes } = zookeeperCluster({ servers: 1, tick: ms(100), finalizeWait: ms(30) })

const opened = ['opened', 500, 510] as const
const near = (time: number, text: string) => [text, time - 10, time + 10] as const

const users = createSessionUsers({
  // Its session counts from the ping at 1,106 ms, not from the late pong or a later response.
  isolated: {
    events: [opened, near(1_958, 'disconnected'), near(2_006, 'expired'), ['opened', 2_200, 2_330]],
    steps: [
      [600, create('/isolated', { ephemeral: true }), '/isolated'],
      [700, watch('getData', '/data'), 'data new', near(2_006, 'sessionExpired')],
      [701, watch('getChildren', '/data'), '[]', near(2_006, 'sessionExpired')],
      [702, watch('exists', '/data/child'), 'absent', near(2_006, 'sessionExpired')],
      [1_370, read('exists', '/'), 'present'],
      [1_970, create('/unsent'), near(2_006, 'sessionExpired')],
      [2_150, read('exists', '/unsent'), ['absent', 2_200, 2_330]],
    ],
  },
  // Its session counts from the connect request, and ends while it is connected.
  admittedLate: {
    events: [near(1_004, 'opened'), near(1_400, 'expired'), ['opened', 1_400, 1_530]],
    steps: [
      [1_100, create('/sent'), near(1_400, 'connectionLoss')],
      [1_101, { type: 'sync' }, near(1_400, 'sessionExpired')],
      [1_102, read('exists', '/sent'), near(1_400, 'sessionExpired')],
      [1_800, read('exists', '/sent'), 'present'],
    ],
  },
  // The server limits these timeouts to 20 ticks and 2 ticks.
  long: {
    sessionTimeout: seconds(10),
    events: [opened, near(1_837, 'disconnected'), near(2_500, 'expired')],
    steps: [[600, create('/long', { ephemeral: true }), '/long']],
  },
  short: { sessionTimeout: ms(20), events: [opened], connectionsMax: 1, steps: [] },
  observer: {
    events: [opened],
    connectionsMax: 1,
    steps: [
      [650, create('/data'), '/data'],
      [700, watch('exists', '/isolated'), 'present', ['deleted', 2_270, 2_510]],
      [701, watch('exists', '/long'), 'present', ['deleted', 2_600, 2_810]],
      [3_200, setData('/data'), 'done'],
      [3_201, create('/data/child'), '/data/child'],
    ],
  },
})

const delayNext = (time: number, type: string, to: string, by: number) =>
  at(ms(time), delayMessages({ type, to: [to], by: ms(by), count: 1 }))

export default scenario({
  title: 'A session expires after its negotiated timeout, at the client before the server',
  nodes: { ...nodes, ...users.nodes },
  network: createNetwork(5_000),
  faults: [
    ...users.faults,
    delayNext(1_100, 'pong', 'isolated', 250),
    // This ends after the last retransmission that could resume the old session in time.
    at(ms(1_400), isolate('isolated', { lasts: ms(806) })),
    delayNext(500, 'connected', 'admittedLate', 500),
    delayNext(1_100, 'reply', 'admittedLate', 600),
    at(ms(1_000), isolate('long')),
    // No clock jump ends a session.
    at(ms(1_250), clockJump('short', seconds(60))),
    at(ms(1_250), clockJump('n1', seconds(60))),
  ],
  until: ms(3_400),
  holds: [...users.holds, notificationBeforeChange],
})
