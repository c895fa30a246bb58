import {
  at,
  cluster,
  constant,
  degrade,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  partition,
  scenario,
  seconds,
} from 'lightcone'
import { raft, raftAdministrator, raftSafety } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3']
const workload = keyValueWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }
const transfer = (time: number, to: string) => ({
  at: ms(time),
  request: { type: 'transferLeadership', to } as const,
})

export default scenario({
  title:
    'A re-elected leader counts the refusal of a heartbeat from its earlier term, and reads stale data',
  nodes: {
    ...cluster(3, raft({ bug: 'echoes-rounds-of-older-terms' })),
    administrator: raftAdministrator({
      servers,
      steps: [transfer(400, 'n1'), transfer(2100, 'n2'), transfer(2200, 'n1')],
    }),
    reader: logClient({
      servers: ['n1'],
      workload: reading,
      operations: 100,
      thinkTime: [ms(20), ms(30)],
    }),
    writer: logClient({
      servers: ['n2', 'n3'],
      workload,
      operations: 100,
      thinkTime: [ms(20), ms(30)],
      timeout: ms(30),
    }),
  },
  faults: [
    // The heartbeats that n1 sends to n3 in these 50 ms arrive when n1 leads again, with low
    // rounds.
    at(
      ms(2000),
      degrade({ latency: constant(ms(400)) }, { from: ['n1'], to: ['n3'], lasts: ms(50) }),
    ),
    at(
      ms(2500),
      partition([
        ['n1', 'reader'],
        ['n2', 'n3', 'writer'],
      ]),
    ),
  ],
  until: seconds(3.2),
  holds: [...raftSafety],
  violates: [linearizable(keyValueModel())],
})
