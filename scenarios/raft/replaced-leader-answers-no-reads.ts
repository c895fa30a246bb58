import {
  at,
  cluster,
  keyValueModel,
  keyValueWorkload,
  linearizable,
  logClient,
  ms,
  partition,
  partitionOneWay,
  pause,
  percent,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { leaderIsElected, raft, raftAdministrator, raftInvariants } from 'lightcone/raft'

const others = ['n2', 'n3'] as const
const workload = keyValueWorkload({ keys: 1 })
const reading = { ...workload, next: () => ({ f: 'read', key: 'k1' }) }

export default scenario({
  title: 'A deposed leader with a slow clock cannot confirm its leadership, and serves no reads',
  nodes: {
    // The followers' election timeouts are much shorter than n1's.
    n1: raft({ checkQuorum: false, heartbeat: ms(10) }),
    n2: raft({ checkQuorum: false, electionTimeout: [ms(45), ms(70)] }),
    n3: raft({ checkQuorum: false, electionTimeout: [ms(45), ms(70)] }),
    administrator: raftAdministrator({
      servers: others,
      steps: [{ at: ms(500), request: { type: 'transferLeadership', to: 'n1' } }],
    }),
    writer: logClient({
      servers: others,
      workload,
      operations: 150,
      thinkTime: [0, ms(10)],
      timeout: ms(50),
    }),
    ...cluster(
      3,
      // The second read arrives while n1 is paused and deposed, with no read shortly before it.
      logClient({
        servers: ['n1'],
        workload: reading,
        operations: 5,
        thinkTime: [ms(580), ms(600)],
      }),
      'reader',
    ),
  },
  clocks: { n1: { drift: -percent(50) } },
  network: { latency: uniform(ms(1), ms(5)) },
  // n1 is paused with no command pending, so it has no unconfirmed heartbeat round when it resumes.
  faults: [
    at(ms(970), partitionOneWay(['writer'], ['n1'], { lasts: seconds(1) })),
    at(seconds(1), partition([['n1'], others], { lasts: seconds(1) })),
    at(seconds(1), pause('n1', { lasts: ms(250) })),
  ],
  healAt: seconds(2),
  until: seconds(5),
  holds: [...raftInvariants, linearizable(keyValueModel()), leaderIsElected()],
})
