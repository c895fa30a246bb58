import { at, crash, ms, pause, scenario, seconds } from 'lightcone'
import { cassandraCluster, nodetool } from 'lightcone/cassandra'
import {
  after,
  createScript,
  delayAt,
  network,
  select,
  selected,
  shortTimeouts,
  timedOut,
  unavailable,
  update,
  written,
} from './scripted-client.ts'

const store = cassandraCluster({ ...shortTimeouts, timeout: ms(300), hintedHandoff: false })

const script = createScript([
  // The acknowledgements of n1's first write arrive during the first one after its restart.
  [100, 'n1', update('first', { a: 1 }, 'ONE'), written],
  [300, 'n1', update('second', { a: 1 }, 'QUORUM'), timedOut, after(300)],
  // n3, the primary of k1, restarts during a repair. This write reaches only n2, after n2 has sent
  // its tree. The next repair must ignore that tree, and pass the row on to n1 in a second round.
  [1_200, 'n2', update('k1', { a: 1 }, 'ONE'), written],
  [2_700, 'n3', select('k1', 'ONE'), selected({ a: 1 })],
  [2_700, 'n1', select('k1', 'ONE'), selected({ a: 1 })],
  // n1 does not mistake its own pause for a failure of its peers.
  [5_150, 'n1', update('third', { a: 1 }, 'ALL'), written],
  // n3 is back from an outage, but stays down for n1, which has not had a direct reply.
  [9_500, 'n2', update('fourth', { a: 1 }, 'ALL'), written],
  [9_500, 'n1', update('fourth', { a: 2 }, 'ALL'), unavailable],
  [10_500, 'n1', update('fourth', { a: 3 }, 'ALL'), written],
])

export default scenario({
  title: 'After a restart or pause, nodes ignore old replies and detect which peers are up',
  nodes: {
    ...store.nodes,
    client: script.client,
    operator: nodetool({ commands: [{ after: seconds(1), node: 'n3', command: 'repair' }] }),
  },
  network,
  faults: [
    delayAt(100, { type: 'mutated', from: ['n2', 'n3'], by: ms(250) }),
    at(ms(200), crash('n1', { lasts: ms(50) })),
    delayAt(300, { type: 'mutation', to: ['n2', 'n3'] }),
    delayAt(1_000, { type: 'validated', by: ms(1_200) }),
    at(ms(1_100), crash('n3', { lasts: ms(50) })),
    delayAt(1_200, { type: 'mutation', to: ['n1', 'n3'] }),
    delayAt(2_000, { type: 'validated', by: ms(400) }),
    at(ms(3_100), pause('n1', { lasts: seconds(2) })),
    delayAt(5_000, { type: 'echoed', to: ['n1'], lasts: ms(4_600) }),
    at(ms(6_000), crash('n3', { lasts: ms(2_500) })),
  ],
  until: ms(10_600),
  holds: script.properties,
})
