import { at, crash, ms, scenario, seconds } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
import {
  after,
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

// n3 is the only replica of k1 and k2.
const store = cassandraCluster({ ...shortTimeouts, replication: 1, hintWindow: seconds(2) })

const script = createScript([
  [50, 'n1', update('k2', { a: 1 }, 'ONE'), written],
  // n3 has crashed but is not marked down, so hints are stored at the timeout.
  [200, 'n1', update('k1', { a: 1 }, 'ANY'), written, after(200)],
  [220, 'n1', update('k1', { b: 1 }, 'ONE'), timedOut, after(200)],
  [240, 'n1', deleteRow('k2', 'ANY'), written, after(200)],
  // n1 has restarted. Its new hint replaces no earlier one.
  [800, 'n1', update('k1', { c: 1 }, 'ANY'), written, after(200)],
  // n3 is marked down.
  [2_800, 'n1', update('k1', { d: 1 }, 'ANY'), written],
  [2_800, 'n1', update('k1', { e: 1 }, 'ONE'), unavailable],
  // The hint window has passed.
  [4_800, 'n1', update('k1', { f: 1 }, 'ANY'), timedOut, after(200)],
  // n3 is back, and the first deliveries are lost.
  [5_800, 'n3', select('k1', 'ONE'), selected({})],
  [6_300, 'n3', select('k1', 'ONE'), selected({ a: 1, b: 1, c: 1, d: 1 })],
  [6_300, 'n3', select('k2', 'ONE'), selected({})],
  // The window starts again with the next outage.
  [6_500, 'n1', update('k2', { b: 1 }, 'ANY'), written, after(200)],
  [7_200, 'n3', select('k2', 'ONE'), selected({ b: 1 })],
])

export default scenario({
  title: 'Hints count only at ANY, stop after the hint window, and survive restarts and losses',
  nodes: { ...store.nodes, client: script.client },
  network,
  faults: [
    at(ms(100), crash('n3', { lasts: seconds(5) })),
    at(ms(600), crash('n1', { lasts: ms(50) })),
    // n2 restarts too, so that no old heartbeat of n3 changes when n1 marks it down.
    at(ms(600), crash('n2', { lasts: ms(50) })),
    delayAt(5_000, { type: 'hint', lasts: seconds(1) }),
    at(ms(6_400), crash('n3', { lasts: ms(400) })),
  ],
  until: ms(7_300),
  holds: script.properties,
})
