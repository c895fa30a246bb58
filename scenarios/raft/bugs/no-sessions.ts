import {
  cluster,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  percent,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { raft, raftSafety } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3'] as const
const workload = keyValueWorkload({ keys: 1 })

export default scenario({
  title: 'No sessions: a command whose response is lost takes effect twice when it is retried',
  nodes: {
    ...cluster(3, raft({ bug: 'no-sessions' })),
    c1: logClient({ servers, workload, operations: 10 }),
    c2: logClient({ servers, workload, operations: 10 }),
  },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(10) },
  until: seconds(15),
  holds: raftSafety,
  violates: [linearizable(keyValueModel())],
})
