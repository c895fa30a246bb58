import {
  at,
  bimodal,
  cluster,
  constant,
  degrade,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  partition,
  percent,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { raft, raftAdministrator, raftSafety } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3']
const workload = keyValueWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }
const transfer = (time: number, to: string) => ({
  at: ms(time),
  request: { type: 'transferLeadership', to } as const,
})
const uneven = bimodal({
  usual: constant(ms(1)),
  tail: uniform(ms(20), ms(80)),
  rarely: percent(50),
})

export default scenario({
  title:
    'A follower learns of a higher term from a late response, and votes while its leader has a lease',
  nodes: {
    ...cluster(3, raft({ bug: 'votes-during-a-lease', reads: 'lease', preVote: false })),
    administrator: raftAdministrator({
      servers,
      steps: [transfer(400, 'n2'), transfer(900, 'n1')],
    }),
    reader: logClient({
      servers: ['n1'],
      workload: reading,
      operations: 200,
      thinkTime: [ms(5), ms(10)],
    }),
    writer: logClient({
      servers: ['n3'],
      workload,
      operations: 100,
      thinkTime: [ms(5), ms(10)],
      timeout: ms(20),
    }),
  },
  network: { latency: constant(ms(1)) },
  faults: [
    // n2's messages to n3 in its last 200 ms as leader are delayed, and n3 rejects them in a higher
    // term.
    at(
      ms(700),
      degrade({ latency: constant(ms(500)) }, { from: ['n2'], to: ['n3'], lasts: ms(200) }),
    ),
    at(
      ms(1000),
      partition([
        ['n1', 'reader'],
        ['n3', 'writer'],
      ]),
    ),
    // Such a refusal may overtake n3's request for a vote.
    at(
      ms(1000),
      degrade({ latency: uneven, duplication: percent(100) }, { from: ['n3'], to: ['n2'] }),
    ),
    {
      when: ({ n1, n2 }) => n1.role.type === 'leader' && n2.currentTerm > n1.currentTerm,
      fault: partition([['n1'], ['n2']]),
    },
  ],
  until: seconds(1.6),
  holds: [...raftSafety],
  violates: [linearizable(keyValueModel())],
})
