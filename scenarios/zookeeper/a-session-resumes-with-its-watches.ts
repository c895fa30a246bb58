import { at, delayMessages, ms, scenario } from 'lightcone'
import { notificationBeforeChange, zookeeperCluster } from 'lightcone/zookeeper'
import {
  create,
  createNetwork,
  createSessionUsers,
  read,
  remove,
  setData,
  watch,
} from './scripted-users.ts'

const { nodes } = zookeeperCluster({ servers: 1, tick: ms(100), finalizeWait: ms(30) })

// The last pong arrives at 1,108 ms. A client waits two thirds of its timeout for the next one.
const onSilence = (text: string) => [text, 1_700, 1_720] as const
const onResume = (text: string) => [text, 1_860, 1_980] as const
const onLateChange = (text: string) => [text, 2_500, 2_600] as const
const events = [['opened', 500, 510], onSilence('disconnected'), onResume('resumed')] as const

const users = createSessionUsers({
  // Requests that were sent fail and are not sent again. The others wait, and keep their order.
  requester: {
    events,
    connectionsMax: 2,
    steps: [
      [600, create('/q'), '/q'],
      [1_200, create('/q/a', { sequential: true, ephemeral: true }), onSilence('connectionLoss')],
      [1_210, watch('getChildren', '/q'), onSilence('connectionLoss')],
      [1_709, create('/q/b', { sequential: true }), onResume('/q/b0000000001')],
      [1_850, read('getChildren', '/q'), onResume('[a0000000000,b0000000001]')],
      [3_000, read('getChildren', '/q'), '[a0000000000,b0000000001]'],
    ],
  },
  watcher: {
    events,
    steps: [
      // These change while the client is disconnected.
      [800, watch('getData', '/set'), 'data new', onResume('dataChanged')],
      [801, watch('exists', '/gone'), 'present', onResume('deleted')],
      [802, watch('getChildren', '/empty'), '[]', onResume('deleted')],
      [803, watch('getChildren', '/grows'), '[]', onResume('childrenChanged')],
      [804, watch('getChildren', '/shrinks'), '[child]', onResume('childrenChanged')],
      [805, watch('exists', '/born'), 'absent', onResume('created')],
      // These change only afterwards.
      [810, watch('getData', '/grows'), 'data new', onLateChange('dataChanged')],
      [811, watch('getChildren', '/set'), '[]', onLateChange('childrenChanged')],
      [812, watch('exists', '/late'), 'absent', onLateChange('created')],
      [813, watch('exists', '/late'), 'absent', onLateChange('created')],
      // These leave no watch to resume.
      [820, watch('getData', '/born'), 'noNode'],
      [821, watch('getChildren', '/born'), 'noNode'],
      [822, read('getData', '/set'), 'data new'],
      [823, watch('getData', '/last'), 'data new', ['dataChanged', 900, 910]],
      // The last zxid that the client sees is this znode's change, which it must not get again.
      [950, watch('getData', '/last'), 'data changed', onLateChange('deleted')],
      [951, watch('getChildren', '/last'), '[]', onLateChange('deleted')],
      [1_200, read('exists', '/'), onSilence('connectionLoss')],
    ],
  },
  writer: {
    steps: [
      ...['/set', '/gone', '/empty', '/grows', '/shrinks', '/shrinks/child', '/last'].map(
        (path, index) => [700 + index, create(path), path] as const,
      ),
      [900, setData('/last'), 'done'],
      [1_500, setData('/set'), 'done'],
      [1_501, remove('/gone'), 'done'],
      [1_502, remove('/empty'), 'done'],
      [1_503, create('/grows/child'), '/grows/child'],
      [1_504, remove('/shrinks/child'), 'done'],
      [1_505, create('/born'), '/born'],
      [2_300, setData('/set'), 'done'],
      [2_500, setData('/grows'), 'done'],
      [2_501, create('/set/child'), '/set/child'],
      [2_502, create('/late'), '/late'],
      [2_503, remove('/last'), 'done'],
    ],
  },
})

export default scenario({
  title: 'A client leaves a silent connection, and resumes its session, requests and watches',
  nodes: { ...nodes, ...users.nodes },
  network: createNetwork(5_000),
  faults: [
    ...users.faults,
    at(
      ms(1_200),
      delayMessages({ type: 'reply', to: ['requester', 'watcher'], by: ms(700), lasts: ms(5) }),
    ),
    // The clients reconnect within 100 ms, and then wait this long for their sessions.
    at(ms(1_700), delayMessages({ type: 'connected', by: ms(150), count: 1 })),
  ],
  until: ms(3_200),
  holds: [...users.holds, notificationBeforeChange],
})
