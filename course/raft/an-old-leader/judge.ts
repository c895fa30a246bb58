import {
  constant,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  raft,
  scenario,
  seconds,
} from 'lightcone'
import { breakIt } from 'lightcone/course'

/** The leader serves reads from local state, without confirming its leadership. */
const server = (timeoutMs: number) =>
  raft({
    bug: 'reads-without-confirming',
    electionTimeout: [ms(timeoutMs), ms(timeoutMs)],
    preVote: false,
    checkQuorum: false,
  })
const workload = keyValueWorkload()
const write = (_random: unknown, _client: string, count: number) =>
  ({ f: 'write', key: 'x', value: [count] }) as const
const thinkTime = [ms(100), ms(100)] as const

export default breakIt({
  fewest: 1,
  world: (faults) =>
    scenario({
      title: 'A leader answers reads out of its own memory',
      nodes: {
        n1: server(150),
        n2: server(200),
        n3: server(300),
        writer: logClient({
          servers: ['n2', 'n3'],
          thinkTime,
          operations: 10,
          workload: { ...workload, next: write },
        }),
        reader: logClient({
          servers: ['n1'],
          thinkTime,
          operations: 10,
          workload: { ...workload, next: () => ({ f: 'read', key: 'x' }) },
        }),
      },
      network: { latency: constant(ms(5)) },
      faults,
      until: seconds(2),
      holds: [linearizable(keyValueModel())],
    }),
})
