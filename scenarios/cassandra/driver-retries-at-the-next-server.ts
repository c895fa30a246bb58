import { at, crash, ms, partitionOneWay, scenario, seconds } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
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

const script = createScript(
  [
    // n2 is unreachable, so the driver ends up at n1 wherever it starts.
    [10, 'driver', select('k1', 'ONE'), selected({}), [0, 350]],
    // n1's response is late. The retry goes to n2, and queued statements follow in order.
    [500, 'driver', update('k1', { a: 2 }, 'ALL'), written, after(300)],
    [510, 'driver', update('k1', { a: 1 }, 'ALL'), written, after(290)],
    [520, 'driver', select('k1', 'ALL'), selected({ a: 1 }), after(280)],
    // n2's response is late. A compare-and-set is not retried, but the driver moves to n1.
    [1_200, 'driver', compareAndSet('k2', { a: null }, { a: 1 }), timedOut, after(300)],
    [1_600, 'driver', select('k2', 'SERIAL'), selected({ a: 1 })],
    // Both coordinators time out. The queued statement has two attempts of its own.
    [1_800, 'driver', deleteRow('k3', 'ALL'), timedOut, after(400)],
    [1_810, 'driver', deleteRow('k4', 'ALL'), written, after(590)],
    // n2 has restarted, and the reset of its connection moves the driver to n1 without a timeout.
    [2_700, 'driver', select('k1', 'ALL'), selected({ a: 1 })],
    // n3 is down. An unavailable statement is not retried, but the driver moves to n2.
    [5_500, 'driver', update('k1', { a: 3 }, 'ALL'), unavailable],
    // n2 is unreachable and n1 answers `unavailable`. The first attempt at a write is in doubt.
    [5_700, 'driver', update('k1', { a: 4 }, 'ALL'), timedOut, after(300)],
    [6_100, 'driver', deleteRow('k1', 'ALL'), timedOut, after(300)],
    [6_500, 'driver', select('k1', 'ALL'), unavailable, after(300)],
  ],
  { servers: ['n1', 'n2'], attempts: 2, timeout: ms(300) },
)

export default scenario({
  title: 'A driver retries idempotent statements at the next server, and reports writes in doubt',
  nodes: { ...store.nodes, client: script.client },
  network,
  faults: [
    at(0, partitionOneWay(['client'], ['n2'], { lasts: ms(400) })),
    delayAt(500, { from: ['n1'], to: ['client'], by: ms(400) }),
    delayAt(1_200, { from: ['n2'], to: ['client'], by: ms(400) }),
    delayAt(1_800, { type: 'mutation', to: ['n3'], lasts: ms(500) }),
    at(ms(2_600), crash('n2', { lasts: ms(20) })),
    at(ms(2_900), crash('n3')),
    at(ms(5_600), partitionOneWay(['client'], ['n2'])),
  ],
  until: seconds(7),
  holds: script.properties,
})
