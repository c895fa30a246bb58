// The faults hold each step of a join while statements run. The ring has epoch 2 from about 210 ms
// (reads use the old replicas), 3 from 1,230 ms (reads use the new ones), and 4 from 1,950 ms.
// There is no gossip, so no node is marked down, and only statements spread the last ring.

import { addNode, at, eventuallyAlways, later, minutes, ms, scenario } from 'lightcone'
import { cassandra, cassandraCluster } from 'lightcone/cassandra'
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
  update,
  written,
} from './scripted-client.ts'

const TIMEOUT_MS = 500
const options = { timeout: ms(TIMEOUT_MS), gossipEvery: minutes(1) }
const store = cassandraCluster(options)

// n4 takes all keys of this script over from n2. n1 and n3 keep them.
const [settled, lateCommit, lateProposal, missedByJoiner, missedByLoser, repaired] = [
  'k2',
  'k4',
  'k6',
  'k8',
  'k11',
  'k12',
]
const [fresh, earlyResponse, lateResponse, other, serial] = ['k13', 'k15', 'k17', 'k19', 'k20']
const onlyAtLoser = 'k21'

const quorumLevels = ['TWO', 'QUORUM', 'LOCAL_QUORUM', 'EACH_QUORUM']
const singleLevels = ['ONE', 'LOCAL_ONE']
/** The latency of a statement that ends when n1 gets the ring of epoch 2. */
const untilRingArrives = (atMs: number) => [400 - atMs, 460 - atMs] as const

const script = createScript([
  [20, 'n1', update(settled, { a: 1 }, 'ALL'), written],

  // n1 gets epoch 2 late. The others do not serve it until then, and it starts its requests again,
  // except for the transactions whose write may take effect.
  [100, 'n1', compareAndSet(lateCommit, {}, { a: 1 }), timedOut, untilRingArrives(100)],
  [140, 'n1', compareAndSet(lateProposal, {}, { a: 1 }), timedOut, untilRingArrives(140)],
  [250, 'n1', update(other, { a: 1 }, 'QUORUM'), written, untilRingArrives(250)],
  [250, 'n1', select(settled, 'QUORUM'), selected({ a: 1 }), untilRingArrives(250)],
  [250, 'n1', compareAndSet(serial, {}, { a: 1 }), applied({}), untilRingArrives(250)],

  // Epoch 2: n1 and n2 are a quorum of the old replicas only, so these wait for n3 or n4.
  ...quorumLevels.flatMap((level): Step[] => [
    [500, 'n1', update(other, { a: 1 }, level), written, after(100)],
    [500, 'n1', select(settled, level), selected({ a: 1 }), after(100)],
  ]),
  [500, 'n1', select(serial, 'SERIAL'), selected({ a: 1 }), after(100)],
  [650, 'n1', update(other, { a: 1 }, 'ALL'), written, after(100)],
  // A write to one replica also waits for a second. A read of one replica does not.
  ...singleLevels.flatMap((level): Step[] => [
    [800, 'n1', update(other, { a: 1 }, level), written, after(100)],
    [800, 'n1', select(settled, level), selected({ a: 1 })],
  ]),
  [800, 'n4', select(settled, 'ONE'), selected({ a: 1 })],
  // The stream will have newer Paxos state than n4 for one key, and older state for another.
  [950, 'n1', compareAndSet(missedByJoiner, {}, { a: 1 }), applied({})],
  [950, 'n1', compareAndSet(missedByLoser, {}, { a: 1 }), applied({})],
  [1_000, 'n1', compareAndSet(missedByJoiner, {}, { a: 2 }), applied({ a: 1 })],
  [1_050, 'n1', compareAndSet(missedByLoser, {}, { a: 2 }), applied({ a: 1 })],

  // Epoch 3: n2 misses a write, and no longer reads its own row.
  [1_460, 'n1', update(fresh, { a: 1 }, 'QUORUM'), written],
  [1_500, 'n2', select(fresh, 'ONE'), selected({ a: 1 })],

  // From here on, only n2 and n4 get writes. Epoch 4 arrives while these requests wait. The replies
  // of n2, whether before or after that, no longer count.
  [1_600, 'n4', update(other, { a: 2 }, 'QUORUM'), timedOut, after(TIMEOUT_MS)],
  [1_650, 'n4', update(other, { a: 3 }, 'QUORUM'), timedOut, after(TIMEOUT_MS)],
  [1_820, 'n4', select(earlyResponse, 'QUORUM'), timedOut, after(TIMEOUT_MS)],
  [1_850, 'n4', select(lateResponse, 'QUORUM'), timedOut, after(TIMEOUT_MS)],
  // The read repairs 1 under epoch 3 and 2 under epoch 4. Only the first repair is acknowledged.
  [1_550, 'n4', update(repaired, { a: 1 }, 'ONE'), written],
  [1_700, 'n4', select(repaired, 'QUORUM'), timedOut, after(TIMEOUT_MS)],
  [1_810, 'n4', update(repaired, { a: 2 }, 'ONE'), written],
  // Only n2 has this row. Its read cannot repair another replica before the next read brings n2
  // epoch 4, under which its own copy does not count.
  [1_550, 'n2', update(onlyAtLoser, { a: 1 }, 'ONE'), timedOut, after(TIMEOUT_MS)],
  [1_600, 'n2', select(onlyAtLoser, 'QUORUM'), selected({}), [380, 470]],
  [1_980, 'n2', select(settled, 'ALL'), selected({ a: 1 }), [0, 100]],
])

const hasKey =
  (...keys: string[]) =>
  ({ key }: Record<string, unknown>) =>
    keys.includes(key as string)

const hasEpoch =
  (wanted: number) =>
  ({ ring, epoch }: Record<string, unknown>) =>
    ((ring as { epoch: number } | undefined)?.epoch ?? epoch) === wanted

const lasts = minutes(1)

export default scenario({
  title: 'During a join, statements meet their level under both rings, and never mix two rings',
  nodes: {
    ...store.nodes,
    n4: later(cassandra({ ...options, bootstrap: true })),
    client: script.client,
  },
  network,
  faults: [
    at(ms(1), addNode('n4')),
    delayAt(0, { type: 'ring', to: ['n1'], where: hasEpoch(2), by: ms(200), lasts }),
    delayAt(100, { type: 'paxosCommit', where: hasKey(lateCommit), by: ms(150) }),
    delayAt(140, { type: 'paxosPropose', where: hasKey(lateProposal), by: ms(110) }),

    delayAt(0, { type: 'streamWanted', lasts: ms(1_100) }),
    delayAt(500, { from: ['n1'], to: ['n3', 'n4'], by: ms(100), lasts: ms(90) }),
    delayAt(650, { type: 'mutation', to: ['n4'], by: ms(100) }),
    delayAt(800, { from: ['n1'], to: ['n2', 'n3', 'n4'], by: ms(100) }),
    delayAt(1_000, { to: ['n4'], where: hasKey(missedByJoiner) }),
    delayAt(1_050, { to: ['n2'], where: hasKey(missedByLoser) }),

    // While n3 lacks epoch 3, copies of its previous acknowledgement and of the previous ring arrive.
    delayAt(1_100, { type: 'ring', to: ['n3'], lasts: ms(300) }),
    delayAt(200, { type: 'ringKnown', from: ['n3'], duplicate: true, by: ms(1_100) }),
    delayAt(205, { type: 'ring', from: ['n4'], to: ['n2'], duplicate: true, by: ms(1_100) }),
    delayAt(1_400, { type: 'ringKnown', from: ['n3'], where: hasEpoch(3), by: ms(500), lasts }),
    delayAt(1_460, { type: 'mutation', to: ['n2'] }),

    delayAt(1_550, { type: 'mutation', to: ['n1', 'n3'], lasts }),
    delayAt(1_650, { type: 'mutated', from: ['n2'], by: ms(350) }),
    delayAt(1_820, { to: ['n1', 'n3'], where: hasKey(earlyResponse, lateResponse), lasts }),
    delayAt(1_890, { type: 'readResponse', from: ['n2'], by: ms(100) }),
    delayAt(1_700, { type: 'mutated', from: ['n1', 'n3'], by: ms(350), lasts: ms(100) }),
    delayAt(1_900, { type: 'readRepair', where: hasKey(repaired), lasts }),
    delayAt(1_550, { type: 'mutation', to: ['n4'], where: hasKey(onlyAtLoser), lasts }),
    delayAt(1_600, { type: 'readRepair', where: hasKey(onlyAtLoser), lasts: ms(90) }),
  ],
  until: ms(2_500),
  holds: [
    ...store.safety,
    ...script.properties,
    eventuallyAlways('the join and all requests end', cassandra, (states) => {
      const hasJoined = states.some(({ ring }) => ring?.members.includes('n4'))
      return hasJoined && states.every(({ requests }) => Object.keys(requests).length === 0)
    }),
  ],
})
