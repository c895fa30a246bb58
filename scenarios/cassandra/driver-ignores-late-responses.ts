import { at, crash, ms, scenario } from 'lightcone'
import { cassandraCluster } from 'lightcone/cassandra'
import {
  after,
  applied,
  compareAndSet,
  createScript,
  delayAt,
  network,
  select,
  selected,
  timedOut,
  update,
  written,
} from './scripted-client.ts'

const store = cassandraCluster()

const script = createScript(
  [
    [10, 'driver', update('k1', { a: 1 }, 'ALL'), written],
    [10, 'driver', update('k2', { a: 2 }, 'ALL'), written],
    // The response to the first attempt arrives during the retry, and answers neither statement.
    [100, 'driver', select('k1', 'ALL'), selected({ a: 1 }), after(160)],
    [110, 'driver', select('k2', 'ALL'), selected({ a: 2 }), after(150)],
    // The late result of an abandoned compare-and-set is not taken for that of the next one.
    [400, 'driver', compareAndSet('k3', { a: null }, { a: 1 }), timedOut, after(100)],
    [410, 'driver', compareAndSet('k3', { a: 1 }, { a: 2 }), applied({ a: 1 }), after(150)],
    // The server is only slow, and responds to both attempts while the next statement waits.
    [700, 'driver', update('k1', { a: 3 }, 'ALL'), timedOut, after(200)],
    [710, 'driver', select('k2', 'ALL'), selected({ a: 2 }), after(260)],
    // Each statement has a full timeout, although the previous one took most of its own.
    [1_200, 'driver', compareAndSet('k4', {}, { a: 1 }), applied({}), after(60)],
    [1_200, 'driver', compareAndSet('k4', {}, { a: 2 }), applied({ a: 1 }), after(120)],
    // The driver connects to the same server again after its restart.
    [1_600, 'driver', select('k1', 'ALL'), selected({ a: 3 })],
  ],
  { servers: ['n1'], attempts: 2, timeout: ms(100) },
)

export default scenario({
  title: 'A driver with one server never takes a late response for that of its next statement',
  nodes: { ...store.nodes, client: script.client },
  network,
  faults: [
    delayAt(100, { type: 'selected', by: ms(160) }),
    delayAt(200, { type: 'selected', by: ms(70) }),
    delayAt(400, { type: 'compared', by: ms(160) }),
    delayAt(500, { type: 'compared', by: ms(70) }),
    delayAt(700, { type: 'mutated', by: ms(230), lasts: ms(150) }),
    delayAt(900, { type: 'selected', by: ms(70) }),
    delayAt(1_200, { type: 'compared', by: ms(60), lasts: ms(200) }),
    at(ms(1_500), crash('n1', { lasts: ms(20) })),
  ],
  until: ms(1_700),
  holds: script.properties,
})
