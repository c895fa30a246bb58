import { at, crash, ms, racks, scenario } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
import {
  applied,
  compareAndSet,
  createScript,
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

const script = createScript(
  cases.flatMap(([atMs, via, unmet]): Step[] => {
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
      // An unavailable write has left neither a cell nor a hint.
      [10_500, 'n1', select(key, 'ALL'), selected(columns)],
    ]
  }),
)

export default scenario({
  title: 'Each level is available exactly while enough replicas are up in the right sites',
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
  ],
  until: ms(10_600),
  holds: script.properties,
})
