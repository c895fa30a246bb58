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
import { multiPaxos, multiPaxosInvariants } from 'lightcone/paxos'

const workload = keyValueWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }
const reader = { workload: reading, operations: 60 } as const

export default scenario({
  title:
    'A leader pauses: its successor must learn what is chosen before serving reads, and the old leader must serve none',
  nodes: {
    // The shortest timeout leads first.
    n1: multiPaxos({ leaderTimeout: [ms(100), ms(110)] }),
    n2: multiPaxos({ leaderTimeout: [ms(150), ms(160)] }),
    n3: multiPaxos({ leaderTimeout: [ms(300), ms(400)] }),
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
    // Pause n1 when it has responded to a client about a slot that no other replica has applied.
    {
      when: ({ n1, n2, n3 }) => n1.lastApplied > Math.max(20, n2.lastApplied, n3.lastApplied),
      fault: pause('n1', { lasts: ms(400) }),
    },
  ],
  until: seconds(4),
  holds: [...multiPaxosInvariants(3), linearizable(keyValueModel()), everyOperationReturns()],
  reaches: [sometimes('a leader is replaced')],
})
