import { at, crash, ms, scenario, seconds } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
import {
  createScript,
  delayAt,
  deleteRow,
  network,
  type Step,
  select,
  selected,
  shortTimeouts,
  update,
  written,
} from './scripted-client.ts'

const store = cassandraCluster({ ...shortTimeouts, timeout: ms(500), gcGrace: seconds(1) })

/** Writes below the tombstones' timestamp, which takes effect only once they are purged. */
const probe = (atMs: number, key: string, column: string, columns: object): Step[] => [
  [atMs, 'n1', update(key, { [column]: 'old' }, 'ALL', 1), written],
  ...store.servers.map((via): Step => [atMs + 30, via, select(key, 'ONE'), selected(columns)]),
]

const script = createScript([
  // The grace period starts with the deletion, whatever its timestamp, and survives n2's restart.
  [500, 'n1', deleteRow('row', 'ALL', 2), written],
  [500, 'n1', update('cell', { a: null, b: 'live' }, 'ALL', 2), written],
  ...probe(1_400, 'row', 'a', {}),
  ...probe(1_400, 'cell', 'a', { b: 'live' }),
  ...probe(1_600, 'row', 'a', { a: 'old' }),
  ...probe(1_600, 'cell', 'a', { a: 'old', b: 'live' }),
  // A later tombstone is not purged together with an earlier one in its row.
  [500, 'n1', update('two cells', { a: null }, 'ALL', 2), written],
  [1_200, 'n1', update('two cells', { b: null }, 'ALL', 2), written],
  ...probe(2_100, 'two cells', 'b', {}),
  ...probe(2_300, 'two cells', 'b', { b: 'old' }),
  [500, 'n1', update('first cell', { a: null, b: null }, 'ALL', 2), written],
  [1_200, 'n1', update('first cell', { a: null }, 'ALL', 3), written],
  ...probe(2_100, 'first cell', 'a', {}),
  [500, 'n1', deleteRow('row and cell', 'ALL', 0), written],
  [1_200, 'n1', update('row and cell', { b: null }, 'ALL', 2), written],
  ...probe(2_100, 'row and cell', 'b', {}),
  // The hint for n3 is stored after the delete, yet expires before that tombstone is purged.
  [3_000, 'n1', update('hinted', { a: 1 }, 'QUORUM'), written],
  [3_050, 'n1', deleteRow('hinted', 'ALL'), written],
  [4_600, 'n3', select('hinted', 'ONE'), selected({})],
])

export default scenario({
  title: 'A tombstone hides older writes for its whole grace period, and outlives their hints',
  nodes: { ...store.nodes, client: script.client },
  network,
  faults: [
    at(ms(800), crash('n2', { lasts: ms(50) })),
    delayAt(3_000, { type: 'mutation', to: ['n3'] }),
    delayAt(3_400, { type: 'hint', lasts: ms(700) }),
  ],
  until: ms(4_700),
  holds: script.properties,
})
