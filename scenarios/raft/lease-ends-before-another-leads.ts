import {
  at,
  cluster,
  constant,
  everyOperationReturns,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  partition,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { raft, raftAdministrator, raftInvariants } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3'] as const
const workload = keyValueWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }
/** With this latency, another server takes over long before n1 learns of it. */
const slowLink = { latency: constant(ms(30)) }

export default scenario({
  title:
    'A lease ends before another server can lead, even with a leadership transfer or the slowest clock',
  nodes: {
    ...cluster(
      3,
      raft({
        reads: 'lease',
        driftBound: percent(30),
        electionTimeout: [ms(150), ms(160)],
        heartbeat: ms(10),
      }),
    ),
    writer: logClient({
      servers: ['n2', 'n3'],
      workload,
      operations: 60,
      thinkTime: [0, ms(20)],
      timeout: ms(50),
    }),
    reader: logClient({
      servers,
      workload: reading,
      operations: 200,
      thinkTime: [0, ms(5)],
      timeout: ms(50),
    }),
    administrator: raftAdministrator({
      servers,
      steps: (['n1', 'n2', 'n1'] as const).map((to, index) => ({
        at: ms(400) + index * ms(200),
        request: { type: 'transferLeadership', to },
      })),
    }),
  },
  clocks: { n1: { drift: -percent(30) }, n2: { drift: percent(30) }, n3: { drift: percent(30) } },
  network: { latency: uniform(ms(1), ms(3)), links: { 'n2>n1': slowLink, 'n3>n1': slowLink } },
  faults: [at(seconds(1), partition([['n1'], ['n2', 'n3']], { lasts: ms(300) }))],
  healAt: ms(1_500),
  until: seconds(4),
  holds: [...raftInvariants, linearizable(keyValueModel()), everyOperationReturns()],
  reaches: [sometimes('a read is answered under a lease'), sometimes('leadership is transferred')],
})
