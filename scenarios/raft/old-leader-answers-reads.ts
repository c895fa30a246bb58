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
  uniform,
} from 'lightcone'
import { raft } from 'lightcone/raft'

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
  title: 'A partitioned leader keeps serving reads, and returns stale values',
  nodes: {
    ...cluster(5, raft({ bug: 'reads-without-confirming', checkQuorum: false, preVote: false })),
    writer: logClient({ ...clientOptions, workload: writing, operations: 5 }),
    reader: logClient({ ...clientOptions, workload: reading, operations: 8 }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  // Only servers are partitioned from each other. Clients can still reach the old leader.
  faults: [partitions({ every: ms(500), lastFor: [ms(500), seconds(1)], shapes: ['minority'] })],
  until: seconds(2),
  violates: [linearizable(keyValueModel())],
})
