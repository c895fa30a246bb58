import {
  cluster,
  everyOperationReturns,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  pause,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { raft, raftInvariants } from 'lightcone/raft'

const workload = keyValueWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }
const reader = { workload: reading, operations: 60 } as const

export default scenario({
  title:
    'A leader pauses: its successor must learn the commit index before serving reads, and the old leader must serve none',
  nodes: {
    // The shortest timeout is elected first.
    n1: raft({ checkQuorum: false, electionTimeout: [ms(100), ms(110)] }),
    n2: raft({ checkQuorum: false, electionTimeout: [ms(150), ms(160)] }),
    n3: raft({ checkQuorum: false, electionTimeout: [ms(300), ms(400)] }),
    writer: logClient({
      servers: ['n1', 'n2'],
      workload,
      operations: 60,
      thinkTime: [0, ms(10)],
      timeout: ms(100),
    }),
    // One reader waits for the old leader, while the others try the new one.
    patient: logClient({
      ...reader,
      servers: ['n1', 'n2'],
      thinkTime: [ms(20), ms(40)],
      timeout: seconds(1),
    }),
    ...cluster(
      4,
      logClient({ ...reader, servers: ['n2', 'n3'], thinkTime: [0, ms(10)], timeout: ms(50) }),
      'reader',
    ),
  },
  // The second leader's messages may be reordered.
  network: {
    latency: uniform(ms(1), ms(10)),
    links: { 'n2>n3': { latency: uniform(ms(1), ms(40)) } },
  },
  faults: [
    // Pause n1 when it has responded to a client about an entry that no other server knows is
    // committed.
    {
      when: ({ n1, n2, n3 }) => n1.commitIndex > Math.max(20, n2.commitIndex, n3.commitIndex),
      fault: pause('n1', { lasts: ms(400) }),
    },
  ],
  until: seconds(4),
  holds: [...raftInvariants, linearizable(keyValueModel()), everyOperationReturns()],
  reaches: [sometimes('a leader steps down')],
})
