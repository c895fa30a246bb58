import { at, crash, ms, racks, scenario } from 'lightcone'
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
  shortTimeouts,
  unavailable,
  update,
  written,
} from './scripted-client.ts'

const store = cassandraCluster({ ...shortTimeouts, servers: 5, replication: { east: 3, west: 2 } })

const levels = 'ALL EACH_QUORUM LOCAL_ONE LOCAL_QUORUM ONE QUORUM THREE TWO'.split(' ')

/** The levels that are unavailable at a coordinator. n1 to n3 are in the east. */
const cases: readonly (readonly [atMs: number, via: string, unmet: string])[] = [
  [100, 'n1', ''],
  // n3 is down.
  [3_000, 'n1', 'ALL'],
  // n3 and n5 are down.
  [6_000, 'n1', 'ALL EACH_QUORUM'],
  [6_000, 'n4', 'ALL EACH_QUORUM LOCAL_QUORUM'],
  // Only n1 and n4 are up.
  [9_000, 'n1', 'ALL EACH_QUORUM LOCAL_QUORUM QUORUM THREE'],
]

const serialLevels = { SERIAL: 'QUORUM', LOCAL_SERIAL: 'LOCAL_QUORUM' }

const outageSteps = cases.flatMap(([atMs, via, unmet]): Step[] => {
  const key = `${via} at ${atMs}`
  const isMet = (level: string) => !unmet.split(' ').includes(level)
  const createStep = (level: string, statement: Step[2], response: Step[3]): Step => [
    atMs,
    via,
    statement,
    isMet(level) ? response : unavailable,
  ]
  const columns = Object.fromEntries(levels.filter(isMet).map((level) => [level, 1]))
  return [
    ...levels.flatMap((level) => [
      createStep(level, update(key, { [level]: 1 }, level), written),
      createStep(level, select('empty', level), selected({})),
    ]),
    ...Object.entries(serialLevels).flatMap(([serial, level]) => [
      createStep(level, select(`read ${serial} ${key}`, serial), selected({})),
      createStep(
        level,
        { ...compareAndSet(`${serial} ${key}`, {}, { a: 1 }), serial },
        applied({}),
      ),
    ]),
    // Hints have brought the writes to the replicas that were down, in both sites.
    ...store.servers.map((node): Step => [10_400, node, select(key, 'ONE'), selected(columns)]),
    // An unavailable write has left neither a cell nor a hint.
    [10_500, 'n1', select(key, 'ALL'), selected(columns)],
  ]
})

/** The levels that wait at n1 for slow replicas, and those whose reads turn to other replicas. */
const slowCases = [
  { atMs: 10_600, slow: ['n5'], waiting: 'ALL EACH_QUORUM', retrying: '' },
  {
    atMs: 11_400,
    slow: ['n2', 'n3'],
    waiting: 'ALL EACH_QUORUM LOCAL_QUORUM',
    retrying: 'QUORUM THREE TWO',
  },
] as const

/** Plain statements come first, then a compare-and-set for each slow Paxos phase, 200 ms apart. */
const paxosResponses = ['paxosPromise', 'paxosAccepted', 'paxosCommitted']
const getPhaseTime = (atMs: number, phase: number) => atMs + 200 * (phase + 1)

const slowSteps = slowCases.flatMap(({ atMs, waiting, retrying }): Step[] => {
  const getLatency = (level: string) => after(waiting.split(' ').includes(level) ? 100 : 0)
  return [
    ...levels.flatMap((level): Step[] => [
      [atMs, 'n1', update('slow', { a: 1 }, level), written, getLatency(level)],
      [
        atMs,
        'n1',
        select('empty', level),
        selected({}),
        retrying.split(' ').includes(level) ? after(50) : getLatency(level),
      ],
    ]),
    ...paxosResponses.flatMap((type, phase) =>
      Object.entries(serialLevels).map(
        ([serial, level]): Step => [
          getPhaseTime(atMs, phase),
          'n1',
          { ...compareAndSet(`${serial} ${type} ${atMs}`, {}, { a: 1 }), serial },
          applied({}),
          getLatency(level),
        ],
      ),
    ),
  ]
})

const script = createScript([
  ...outageSteps,
  ...slowSteps,
  // A local write goes to the other site too, and is hinted if it is lost after the response.
  [12_200, 'n1', update('remote', { a: 1 }, 'LOCAL_ONE'), written],
  [12_250, 'n4', select('remote', 'ONE'), selected({ a: 1 })],
  [12_250, 'n5', select('remote', 'ONE'), selected({})],
  [12_600, 'n5', select('remote', 'ONE'), selected({ a: 1 })],
])

export default scenario({
  title: 'Each level needs, and waits for, exactly its number of replicas in the right sites',
  nodes: { ...store.nodes, client: script.client },
  machines: {
    ...racks({ r1: ['n1', 'n2', 'n3'] }, 'east'),
    ...racks({ r2: ['n4', 'n5'] }, 'west'),
  },
  network,
  faults: [
    at(ms(200), crash('n3', { lasts: ms(9_000) })),
    at(ms(3_200), crash('n5', { lasts: ms(6_000) })),
    at(ms(6_200), crash('n2', { lasts: ms(3_000) })),
    ...slowCases.flatMap(({ atMs, slow: from }) => [
      delayAt(atMs, { type: 'mutated', from, by: ms(100) }),
      delayAt(atMs, { type: 'readResponse', from, by: ms(100), lasts: ms(100) }),
      ...paxosResponses.map((type, phase) =>
        delayAt(getPhaseTime(atMs, phase), { type, from, by: ms(100) }),
      ),
    ]),
    delayAt(12_200, { type: 'mutation', to: ['n5'] }),
  ],
  until: ms(12_700),
  holds: script.properties,
})
