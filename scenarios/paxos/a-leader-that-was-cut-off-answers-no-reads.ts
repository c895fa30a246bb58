import {
  cluster,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  partitions,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { multiPaxos, multiPaxosInvariants } from 'lightcone/paxos'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5'] as const
const clientOptions = { servers, thinkTime: [ms(100), ms(300)] } as const
const workload = keyValueWorkload()
const writing = {
  ...workload,
  next: (_random: unknown, _client: string, count: number) => ({
    f: 'write',
    key: 'x',
    value: [count],
  }),
}
const reading = { ...workload, next: () => ({ f: 'read', key: 'x' }) }

export default scenario({
  title: 'A partitioned leader serves no reads, because no majority confirms that it still leads',
  nodes: {
    ...cluster(5, multiPaxos()),
    writer: logClient({ ...clientOptions, workload: writing, operations: 10 }),
    ...cluster(2, logClient({ ...clientOptions, workload: reading, operations: 16 }), 'reader'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  // Only servers are partitioned from each other. Clients can still reach the old leader.
  faults: [partitions({ every: ms(500), lastFor: [ms(500), seconds(1)], shapes: ['minority'] })],
  until: seconds(4),
  holds: [...multiPaxosInvariants(5), linearizable(keyValueModel())],
  reaches: [sometimes('a leader is replaced')],
})
