import {
  at,
  cluster,
  crash,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { raft, raftInvariants } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'A follower that falls behind the compacted log gets a snapshot, chunk by chunk',
  nodes: {
    ...cluster(3, raft({ snapshotThreshold: 20, snapshotChunk: 100 })),
    ...cluster(3, logClient({ servers, operations: 40, thinkTime: [0, ms(50)] }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(2), duplication: percent(2) },
  faults: [at(ms(300), crash('n3', { lasts: seconds(2) }))],
  healAt: seconds(5),
  until: seconds(15),
  holds: [...raftInvariants, linearizable(keyValueModel()), everyOperationReturns()],
  reaches: [sometimes('a snapshot is taken'), sometimes('a snapshot is installed')],
})
