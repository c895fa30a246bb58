import {
  at,
  cluster,
  constant,
  isolate,
  ms,
  partition,
  registerWorkload,
  scenario,
  seconds,
} from 'lightcone'
import {
  type CassandraNode,
  cassandra,
  cassandraClient,
  missedWritesNeverAppear,
} from 'lightcone/cassandra'

const workload = registerWorkload()
const writing = { ...workload, next: write }
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) as const }

function write(_random: unknown, _client: string, number: number) {
  // Starting another operation shows that the client has abandoned the write.
  return number === 1
    ? ({ f: 'write', key: 'k1', value: 'late' } as const)
    : ({ f: 'read', key: 'k2' } as const)
}

const isProposing = ({ requests }: CassandraNode) =>
  Object.values(requests).some(
    (request) => request.type === 'propose' && request.phase === 'propose',
  )

export default scenario({
  title:
    'Two serial reads must not disagree on a write that timed out, though one replica has accepted it',
  nodes: {
    ...cluster(3, cassandra({ timeout: ms(100) })),
    writer: cassandraClient({ servers: ['n1'], workload: writing, serial: true, operations: 2 }),
    reader: cassandraClient({
      servers: ['n2'],
      workload: reading,
      serial: true,
      operations: 2,
      thinkTime: [ms(500), ms(500)],
    }),
  },
  network: { latency: constant(ms(1)) },
  faults: [
    // Only n1 accepts the proposal, and the first read uses the other two replicas.
    {
      when: ({ n1 }) => isProposing(n1),
      fault: partition([['n1'], ['n2', 'n3']], { lasts: ms(600) }),
    },
    at(ms(900), isolate('n3')),
  ],
  until: seconds(2),
  holds: [missedWritesNeverAppear],
})
