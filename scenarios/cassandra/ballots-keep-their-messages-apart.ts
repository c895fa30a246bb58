import { ms, scenario, uniform } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
import {
  after,
  applied,
  compareAndSet,
  createScript,
  delayAt,
  notApplied,
  select,
  selected,
  timedOut,
} from './scripted-client.ts'

// n1 to n3 replicate these keys, so n4 only coordinates.
const [first, second, third, fourth, fifth, sixth] = ['k1', 'k9', 'k10', 'k16', 'k28', 'k39']
const TIMEOUT_MS = 300
const store = cassandraCluster({ servers: 4, timeout: ms(TIMEOUT_MS) })

const script = createScript([
  // n2 gets the first commit after it has accepted the second write, which it must keep.
  [100, 'n4', compareAndSet(first, {}, { a: 1 }), applied({})],
  [150, 'n4', compareAndSet(first, {}, { a: 2 }), timedOut, after(TIMEOUT_MS)],
  [300, 'n2', select(first, 'SERIAL'), selected({ a: 2 })],
  // The duplicate of a commit does not replace a later commit.
  [400, 'n4', compareAndSet(second, {}, { a: 1 }), applied({})],
  [450, 'n4', compareAndSet(second, {}, { a: 2 }), applied({ a: 1 })],
  // n2 rejects the first ballot and promises the second. n1's late promise is for the first.
  [600, 'n4', compareAndSet(third, {}, { a: 1 }), timedOut, after(TIMEOUT_MS)],
  [610, 'n2', select(third, 'SERIAL'), selected({})],
  // n1 accepts the write, so the duplicate rejections of n2 and n3 do not let it run again.
  [1_000, 'n4', compareAndSet(fourth, {}, { a: 1 }), timedOut, after(TIMEOUT_MS)],
  [1_040, 'n2', select(fourth, 'SERIAL'), selected({})],
  // All replicas reject the write. Its second ballot completes the other write's commit at n3,
  // which is no reason to report success.
  [1_400, 'n4', compareAndSet(fifth, { a: null }, { a: 1 }), notApplied({ a: 2 }), [100, 200]],
  [1_440, 'n1', compareAndSet(fifth, { a: null }, { a: 2 }), applied({})],
  // Two ballots have the same round. n1 promises its own and rejects that of n4, which then does
  // not use the promises of n2 and n3 while it backs off.
  [1_700, 'n1', select(sixth, 'SERIAL'), timedOut, after(TIMEOUT_MS)],
  [1_700, 'n4', compareAndSet(sixth, {}, { a: 1 }), applied({}), [100, 200]],
  // Simultaneous statements of one coordinator get different ballots.
  [2_000, 'n4', compareAndSet(first, { a: 2 }, { a: 3 }), notApplied({ a: 4 }), [0, 100]],
  [2_000, 'n4', compareAndSet(first, { a: 2 }, { a: 4 }), applied({ a: 2 })],
])

export default scenario({
  title: 'A late, duplicate or simultaneous Paxos message counts only for its own ballot',
  nodes: { ...store.nodes, client: script.client },
  // With a fixed latency, simultaneous statements get the same round.
  network: { latency: uniform(ms(1), ms(1)) },
  faults: [
    delayAt(100, { type: 'paxosCommit', to: ['n2'], by: ms(150) }),
    delayAt(150, { type: 'paxosPromise', from: ['n2'] }),
    delayAt(150, { type: 'paxosCommit' }),
    delayAt(400, { type: 'paxosCommit', duplicate: true, by: ms(100) }),
    delayAt(600, { type: 'paxosPromise', from: ['n1'], to: ['n4'], by: ms(150) }),
    delayAt(600, { from: ['n4'], to: ['n2'], by: ms(30), lasts: ms(20) }),
    delayAt(600, { from: ['n4'], to: ['n3'], lasts: ms(300) }),
    delayAt(620, { from: ['n4'], to: ['n1'], lasts: ms(280) }),
    delayAt(1_000, { type: 'paxosPropose', to: ['n2', 'n3'], by: ms(100) }),
    delayAt(1_000, { type: 'paxosAccepted', from: ['n1'] }),
    delayAt(1_040, { from: ['n2'], to: ['n1'] }),
    delayAt(1_100, { type: 'paxosRejected', duplicate: true, by: ms(10) }),
    delayAt(1_400, { type: 'paxosPropose', by: ms(100) }),
    delayAt(1_440, { type: 'paxosCommit', to: ['n3'] }),
    delayAt(1_500, { type: 'paxosPromise', from: ['n2'], lasts: ms(100) }),
    delayAt(1_700, { type: 'paxosPrepare', from: ['n1'], to: ['n2', 'n3'] }),
    delayAt(1_700, { type: 'paxosPrepare', from: ['n4'], to: ['n1'], by: 100 }),
    delayAt(1_700, { type: 'paxosPromise', from: ['n2', 'n3'], by: 200 }),
    delayAt(1_700, { type: 'paxosAccepted', by: ms(100), lasts: ms(90) }),
  ],
  until: ms(2_200),
  holds: [...store.safety.filter(({ name }) => /Paxos|acceptors/.test(name)), ...script.properties],
})
