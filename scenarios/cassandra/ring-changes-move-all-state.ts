import { addNode, always, at, crash, later, ms, scenario, seconds, sometimes } from 'lightcone'
import { cassandra, cassandraCluster, nodetool } from 'lightcone/cassandra'
import {
  after,
  compareAndSet,
  createScript,
  delayAt,
  deleteRow,
  network,
  select,
  selected,
  shortTimeouts,
  timedOut,
  unavailable,
  update,
  written,
} from './scripted-client.ts'

const store = cassandraCluster(shortTimeouts)

/** n4 takes these keys over from n2 when it joins, and returns them when it leaves. */
const movingKeys = ['k2', 'k4', 'k8', 'k11', 'k15']
/** The first ring has epoch 1, and a join changes the ring three times. */
const EPOCH_AFTER_JOIN = 4

const script = createScript([
  [100, 'n1', update('k2', { a: 1 }, 'ALL'), written],
  [100, 'n1', deleteRow('k4', 'ALL', 2), written],
  // n2 and n3 accept this proposal, and nobody commits it.
  [200, 'n3', compareAndSet('k8', {}, { a: 1 }), timedOut, after(200)],
  // n2 misses this write, and its hint arrives after the join.
  [300, 'n1', update('k15', { a: 1 }, 'QUORUM'), written],
  // n4 has joined despite lost streams and a restart. It has the rows and the tombstone.
  [2_500, 'n4', select('k2', 'ONE'), selected({ a: 1 })],
  [2_500, 'n1', update('k4', { a: 1 }, 'ALL', 1), written],
  [2_550, 'n4', select('k4', 'ONE'), selected({})],
  // The quorum of n1 and n4 finds the proposal only in the streamed Paxos state.
  [2_600, 'n1', select('k8', 'SERIAL'), selected({ a: 1 })],
  [2_700, 'n4', update('k11', { a: 1 }, 'ALL'), written],
  // n4 takes a tombstone, and a proposal that only it and n3 accept, back to n2.
  [2_700, 'n4', deleteRow('k34', 'ALL', 2), written],
  [2_800, 'n3', compareAndSet('k17', {}, { a: 1 }), timedOut, after(200)],
  [5_300, 'n1', update('k34', { a: 1 }, 'ALL', 1), written],
  [5_350, 'n2', select('k34', 'ONE'), selected({})],
  [5_400, 'n1', select('k17', 'SERIAL'), selected({ a: 1 })],
  // n4 has left, and stays out after a restart. n1, which was also told to leave, still serves.
  [4_500, 'n4', select('k2', 'ONE'), unavailable],
  [5_500, 'n4', select('k2', 'ONE'), unavailable],
  [5_500, 'n2', select('k11', 'ONE'), selected({ a: 1 })],
  [5_500, 'n1', select('k2', 'ALL'), selected({ a: 1 })],
])

export default scenario({
  title: 'A join and a leave move rows, tombstones and Paxos state, and leave nothing behind',
  nodes: {
    ...store.nodes,
    n4: later(cassandra({ ...shortTimeouts, bootstrap: true })),
    client: script.client,
    operator: nodetool({
      commands: [
        // One of these sends n2 the row that it missed, which also arrives after the join.
        { after: ms(400), node: 'n1', command: 'repair' },
        { after: ms(400), node: 'n3', command: 'repair' },
        // The join interrupts the next repair, and postpones the one after it.
        { after: ms(550), node: 'n1', command: 'repair' },
        { after: ms(1_000), node: 'n2', command: 'repair' },
        { after: ms(3_200), node: 'n4', command: 'decommission' },
        { after: ms(3_200), node: 'n1', command: 'decommission' },
      ],
    }),
  },
  network,
  faults: [
    delayAt(200, { type: 'paxosPropose', to: ['n1'] }),
    delayAt(200, { type: 'paxosCommit' }),
    delayAt(300, { type: 'mutation', to: ['n2'] }),
    delayAt(400, { type: 'hint', by: ms(2_300), lasts: seconds(2) }),
    delayAt(400, { type: 'sync', to: ['n2'], by: ms(2_300) }),
    delayAt(550, { type: 'validated', by: ms(400) }),
    at(ms(600), addNode('n4')),
    delayAt(600, { type: 'stream', from: ['n2'], lasts: ms(800) }),
    at(ms(1_100), crash('n4', { lasts: ms(50) })),
    // These copies arrive after n4 has left.
    delayAt(1_400, { type: 'stream', duplicate: true, by: ms(3_500), lasts: ms(500) }),
    delayAt(2_600, { type: 'paxosPromise', from: ['n3'] }),
    delayAt(2_800, { type: 'paxosPropose', to: ['n1'] }),
    delayAt(2_800, { type: 'paxosCommit' }),
    delayAt(3_200, { type: 'stream', to: ['n2'], lasts: ms(300) }),
    at(ms(4_600), crash('n4', { lasts: ms(50) })),
    delayAt(5_400, { type: 'paxosPromise', from: ['n3'] }),
  ],
  until: ms(5_600),
  holds: [
    ...store.safety,
    ...script.properties,
    always('no repair runs during a ring change', cassandra, (states) =>
      states.every(({ ring, repair }) => repair === null || ring?.moving === null),
    ),
    always('a node that has left stores nothing', cassandra, (states) =>
      states.every(
        ({ hasLeft, rows, paxos }) => !hasLeft || Object.keys({ ...rows, ...paxos }).length === 0,
      ),
    ),
    always('n2 keeps no key that n4 has taken over', cassandra, (_states, servers) =>
      servers.every(
        ({ id, state: { ring, rows, paxos } }) =>
          id !== 'n2' ||
          ring?.epoch !== EPOCH_AFTER_JOIN ||
          movingKeys.every((key) => !(key in rows || key in paxos)),
      ),
    ),
  ],
  reaches: [
    sometimes('n2 has the ring that ends the join', cassandra, (_states, servers) =>
      servers.some(({ id, state }) => id === 'n2' && state.ring?.epoch === EPOCH_AFTER_JOIN),
    ),
  ],
})
