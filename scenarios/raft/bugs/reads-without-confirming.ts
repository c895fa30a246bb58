import {
  cluster,
  everyOperationReturns,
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
import { raft, raftSafety } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3'] as const
const clientOptions = { servers, operations: 40, thinkTime: [ms(0), ms(30)] } as const
const workload = keyValueWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }

export default scenario({
  title: 'Reads without confirmed leadership: a deposed leader returns stale values',
  nodes: {
    ...cluster(3, raft({ bug: 'reads-without-confirming', checkQuorum: false })),
    writer: logClient({ ...clientOptions, workload }),
    // A client that only reads never notices that its leader can commit nothing.
    reader: logClient({ ...clientOptions, workload: reading, operations: 100 }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  // Only servers are partitioned from each other. Clients can still reach the deposed leader.
  faults: [partitions({ every: ms(800), lastFor: [ms(500), seconds(1)], shapes: ['minority'] })],
  healAt: seconds(6),
  until: seconds(12),
  holds: [...raftSafety, everyOperationReturns()],
  violates: [linearizable(keyValueModel())],
})
