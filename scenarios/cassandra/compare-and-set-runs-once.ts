import { at, crash, defineProgram, ms, scenario, seconds } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
import {
  after,
  applied,
  compareAndSet,
  createScript,
  delayAt,
  network,
  notApplied,
  type Step,
  select,
  selected,
  timedOut,
} from './scripted-client.ts'

// n1 to n3 replicate these keys, so n4 only coordinates.
const [first, second, third, fourth, fifth, sixth] = ['k1', 'k9', 'k10', 'k16', 'k28', 'k39']
const seventh = 'k32'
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

/** When each type of response is duplicated. */
const phases = [
  [4_000, 'paxosPromise'],
  [4_200, 'paxosAccepted'],
  [4_400, 'paxosCommitted'],
] as const

const script = createScript([
  // A reader finishes the proposal. The replicas restart, and acknowledge its duplicate again.
  [100, 'n4', compareAndSet(first, { a: null }, { a: 1 }), applied({}), after(400)],
  [200, 'n1', select(first, 'SERIAL'), selected({ a: 1 })],
  // A write to another key meanwhile does not make them forget it.
  [400, 'n1', compareAndSet(seventh, {}, { a: 1 }), applied({})],
  // Replicas reject a duplicate of the prepare, which does not mean that they rejected the write.
  [600, 'n4', compareAndSet(first, { a: 1 }, { a: 2 }), applied({ a: 1 }), after(300)],
  [700, 'n1', select(first, 'SERIAL'), selected({ a: 2 })],
  // The duplicates of the prepare and the proposal are too old for the replicas to tell whether
  // they accepted the write.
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
  // A coordinator finishes an uncommitted write, and then evaluates its own condition.
  [3_200, 'n4', compareAndSet(fifth, { a: null }, { a: 1 }), timedOut, after(1_000)],
  [3_300, 'n1', compareAndSet(fifth, { a: null }, { a: 2 }), notApplied({ a: 1 })],
  // Only n1 commits b. The next write first commits it at a quorum, so a read without n1 finds it.
  [3_400, 'n4', compareAndSet(fifth, {}, { b: 1 }), timedOut, after(1_000)],
  [3_500, 'n1', compareAndSet(fifth, {}, { c: 1 }), applied({ a: 1, b: 1 })],
  [3_600, 'n2', select(fifth, 'SERIAL'), selected({ a: 1, b: 1, c: 1 })],
  // n1 accepts one write, and n2 and n3 a later one. The higher ballot wins, although n1 is first.
  [3_700, 'n4', compareAndSet(sixth, {}, { a: 1 }), timedOut, after(1_000)],
  [3_800, 'n2', compareAndSet(sixth, {}, { b: 1 }), timedOut, after(1_000)],
  [3_900, 'n4', select(sixth, 'SERIAL'), selected({ b: 1 })],
  // The duplicate of the caller's statement reaches n4 after a restart, and does not run again.
  [4_650, 'n1', compareAndSet('called', { a: 1 }, { a: 2 }), applied({ a: 1 })],
  [4_940, 'n1', select('called', 'SERIAL'), selected({ a: 2 })],
  // In no phase do n1's duplicate responses make a quorum.
  ...phases.map(
    ([atMs]): Step => [
      atMs,
      'n4',
      compareAndSet(sixth, {}, { b: 1 }),
      applied({ b: 1 }),
      after(100),
    ],
  ),
])

/** Sends its statement with `ctx.call`, which unlike a connection can duplicate it. */
const caller = defineProgram('caller', {
  client: true,
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.sleep(ms(4_600))
    yield* ctx.call('n4', compareAndSet('called', {}, { a: 1 }), ms(50))
  },
})

export default scenario({
  title: 'A compare-and-set takes effect at most once despite late and duplicate Paxos messages',
  nodes: { ...store.nodes, client: script.client, caller: caller() },
  network,
  faults: [
    delayAt(100, { type: 'paxosAccepted' }),
    delayAt(100, { type: 'paxosPropose', duplicate: true, by: ms(400) }),
    ...(['n1', 'n2', 'n3'] as const).map((node) => at(ms(300), crash(node, { lasts: ms(50) }))),
    delayAt(600, { type: 'paxosAccepted', by: ms(300) }),
    delayAt(600, { type: 'paxosPrepare', duplicate: true, by: ms(200) }),
    delayAt(1_000, { type: 'paxosAccepted' }),
    delayAt(1_000, { type: 'paxosPropose', duplicate: true, by: ms(600) }),
    delayAt(1_000, { type: 'paxosPrepare', duplicate: true, by: ms(600) }),
    delayAt(2_200, { type: 'paxosPropose', by: ms(100) }),
    delayAt(2_500, { type: 'paxosPropose', to: ['n2', 'n3'], by: ms(100) }),
    delayAt(2_540, { from: ['n2'], to: ['n1'] }),
    delayAt(2_700, { type: 'paxosPromise', from: ['n3'] }),
    delayAt(2_800, { type: 'paxosCommit', duplicate: true, by: ms(200) }),
    delayAt(2_900, { type: 'paxosCommit' }),
    delayAt(3_200, { type: 'paxosCommit' }),
    delayAt(3_400, { type: 'paxosCommit', to: ['n2', 'n3'] }),
    delayAt(3_500, { type: 'paxosPromise', from: ['n3'] }),
    delayAt(3_600, { type: 'paxosPromise', from: ['n1'] }),
    delayAt(3_700, { type: 'paxosPropose', to: ['n2', 'n3'] }),
    delayAt(3_800, { from: ['n2'], to: ['n1'] }),
    delayAt(3_800, { type: 'paxosCommit' }),
    delayAt(3_900, { type: 'paxosPromise', from: ['n2', 'n3'], by: ms(5) }),
    ...phases.flatMap(([atMs, type]) => [
      delayAt(atMs, { type, from: ['n1'], duplicate: true, by: ms(10) }),
      delayAt(atMs, { type, from: ['n2', 'n3'], by: ms(100) }),
    ]),
    delayAt(4_590, { from: ['caller'], duplicate: true, by: ms(250) }),
    at(ms(4_750), crash('n4', { lasts: ms(20) })),
  ],
  until: seconds(5),
  holds: [...store.safety.filter(({ name }) => /Paxos|acceptors/.test(name)), ...script.properties],
})
