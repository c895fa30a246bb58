import { at, crash, ms, scenario, seconds } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
import {
  after,
  applied,
  compareAndSet,
  createScript,
  delayAt,
  network,
  type Step,
  select,
  selected,
  timedOut,
} from './scripted-client.ts'

// n1 to n3 replicate these keys, so n4 only coordinates.
const [first, second, third, fourth] = ['k1', 'k9', 'k10', 'k16']
const store = cassandraCluster({ servers: 4, timeout: seconds(1) })

/** One more than the accepted writes that a replica remembers. */
const laterWrites = Array.from(
  { length: 9 },
  (_, index): Step => [
    1_100 + 40 * index,
    'n1',
    compareAndSet(second, {}, { a: index + 1 }),
    applied({ a: index }),
  ],
)

const script = createScript([
  // A reader finishes the proposal. The replicas restart, and acknowledge its duplicate again.
  [100, 'n4', compareAndSet(first, { a: null }, { a: 1 }), applied({}), after(400)],
  [200, 'n1', select(first, 'SERIAL'), selected({ a: 1 })],
  // Replicas reject a duplicate of the prepare, which does not mean that they rejected the write.
  [600, 'n4', compareAndSet(first, { a: 1 }, { a: 2 }), applied({ a: 1 }), after(300)],
  [700, 'n1', select(first, 'SERIAL'), selected({ a: 2 })],
  // The duplicate of the proposal is too old for the replicas to tell whether they accepted it.
  [1_000, 'n4', compareAndSet(second, { a: null }, { a: 0 }), timedOut, after(1_000)],
  ...laterWrites,
  // All replicas reject the proposal, so the statement runs again after a back-off.
  [2_200, 'n4', compareAndSet(third, { a: null }, { a: 1 }), applied({}), [100, 200]],
  [2_240, 'n1', select(third, 'SERIAL'), selected({})],
  // Only n1 accepts the proposal. A read that misses it also prevents it from appearing later.
  [2_500, 'n4', compareAndSet(third, { a: 1 }, { a: 2 }), timedOut, after(100)],
  [2_540, 'n2', select(third, 'SERIAL'), selected({ a: 1 })],
  [2_700, 'n1', select(third, 'SERIAL'), selected({ a: 1 })],
  // The duplicate of an old commit does not erase a newer proposal that is chosen but uncommitted.
  [2_800, 'n4', compareAndSet(fourth, {}, { a: 1 }), applied({})],
  [2_900, 'n4', compareAndSet(fourth, {}, { a: 2 }), timedOut, after(1_000)],
  [3_100, 'n1', select(fourth, 'SERIAL'), selected({ a: 2 })],
])

export default scenario({
  title: 'A compare-and-set takes effect at most once despite late and duplicate Paxos messages',
  nodes: { ...store.nodes, client: script.client },
  network,
  faults: [
    delayAt(100, { type: 'paxosAccepted' }),
    delayAt(100, { type: 'paxosPropose', duplicate: true, by: ms(400) }),
    ...(['n1', 'n2', 'n3'] as const).map((node) => at(ms(300), crash(node, { lasts: ms(50) }))),
    delayAt(600, { type: 'paxosAccepted', by: ms(300) }),
    delayAt(600, { type: 'paxosPrepare', duplicate: true, by: ms(200) }),
    delayAt(1_000, { type: 'paxosAccepted' }),
    delayAt(1_000, { type: 'paxosPropose', duplicate: true, by: ms(600) }),
    delayAt(2_200, { type: 'paxosPropose', by: ms(100) }),
    delayAt(2_500, { type: 'paxosPropose', to: ['n2', 'n3'], by: ms(100) }),
    delayAt(2_540, { from: ['n2'], to: ['n1'] }),
    delayAt(2_700, { type: 'paxosPromise', from: ['n3'] }),
    delayAt(2_800, { type: 'paxosCommit', duplicate: true, by: ms(200) }),
    delayAt(2_900, { type: 'paxosCommit' }),
  ],
  until: seconds(4),
  holds: script.properties,
})
