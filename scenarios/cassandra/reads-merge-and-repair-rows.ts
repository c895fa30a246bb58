import { ms, racks, scenario } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
import {
  after,
  createScript,
  delayAt,
  deleteRow,
  network,
  type Step,
  select,
  selected,
  shortTimeouts,
  timedOut,
  update,
  written,
} from './scripted-client.ts'

const store = cassandraCluster({ ...shortTimeouts, hintedHandoff: false })

const script = createScript([
  // Each of these writes reaches only its coordinator.
  [100, 'n1', update('columns', { a: 1 }, 'ONE'), written],
  [100, 'n1', update('timestamps', { a: 1 }, 'ONE', 10), written],
  [100, 'n1', update('values', { a: 1 }, 'ONE', 10), written],
  [150, 'n2', update('columns', { b: 2 }, 'ONE'), written],
  [150, 'n2', update('timestamps', { a: 1 }, 'ONE', 30), written],
  [150, 'n2', update('values', { a: 2 }, 'ONE', 10), written],
  [150, 'n2', deleteRow('deleted', 'ONE', 30), written],
  [150, 'n2', update('slow', { a: 1 }, 'ONE'), written],
  [200, 'n3', update('columns', { c: 3 }, 'ONE'), written],
  [100, 'n1', update('late', { a: 1 }, 'ONE'), written],
  [150, 'n2', update('late', { b: 2 }, 'ONE'), written],
  [200, 'n3', update('late', { c: 3 }, 'ONE'), written],
  // No hint has brought the other columns.
  [650, 'n1', select('columns', 'ONE'), selected({ a: 1 })],
  // The read merges all rows, and repairs every replica.
  [700, 'n1', select('columns', 'ALL'), selected({ a: 1, b: 2, c: 3 })],
  ...store.servers.map(
    (via): Step => [750, via, select('columns', 'ONE'), selected({ a: 1, b: 2, c: 3 })],
  ),
  // Digests cover values, timestamps and row tombstones. Once repaired, n1 ignores older writes.
  [800, 'n1', select('values', 'QUORUM'), selected({ a: 2 })],
  [800, 'n1', select('timestamps', 'QUORUM'), selected({ a: 1 })],
  [800, 'n1', select('deleted', 'QUORUM'), selected({})],
  [850, 'n1', update('timestamps', { a: 2 }, 'ALL', 20), written],
  [850, 'n1', update('deleted', { a: 2 }, 'ALL', 20), written],
  [900, 'n1', select('timestamps', 'ONE'), selected({ a: 1 })],
  [900, 'n1', select('deleted', 'ONE'), selected({})],
  // n2 does not respond: a quorum read turns to n3, and a read of all replicas times out.
  [1_000, 'n1', select('columns', 'QUORUM'), selected({ a: 1, b: 2, c: 3 }), after(50)],
  [1_000, 'n1', select('columns', 'ALL'), timedOut, after(200)],
  // n1's duplicate acknowledgements do not replace that of n3, for a read repair or a write.
  [1_300, 'n2', select('slow', 'ALL'), selected({ a: 1 }), after(120)],
  [1_300, 'n2', update('other', { a: 1 }, 'ALL'), written, after(120)],
  // n2 responds after the repair of n1 and n3 has begun, and does not change its row.
  [1_500, 'n1', select('late', 'QUORUM'), selected({ a: 1, c: 3 }), after(150)],
])

export default scenario({
  title: 'A read detects every kind of difference, merges the rows and waits for its repairs',
  nodes: { ...store.nodes, client: script.client },
  // A quorum read at n1 starts with n1 and n2.
  machines: racks({ r1: ['n1', 'n2'], r2: ['n3'] }),
  network,
  faults: [
    delayAt(100, { type: 'mutation', to: ['n2', 'n3'] }),
    delayAt(150, { type: 'mutation', to: ['n1', 'n3'] }),
    delayAt(200, { type: 'mutation', to: ['n1', 'n2'] }),
    delayAt(1_000, { type: 'read', to: ['n2'], lasts: ms(200) }),
    delayAt(1_300, { type: 'mutated', from: ['n1'], duplicate: true, by: ms(10) }),
    delayAt(1_300, { type: 'mutated', from: ['n3'], by: ms(120), lasts: ms(100) }),
    delayAt(1_500, { type: 'readResponse', from: ['n2'], by: ms(60), lasts: ms(60) }),
    delayAt(1_550, { type: 'readRepair', by: ms(100) }),
  ],
  until: ms(1_800),
  holds: script.properties,
})
