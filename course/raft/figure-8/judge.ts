import {
  cluster,
  crash,
  heal,
  isolate,
  logClient,
  ms,
  type NodeSpec,
  partition,
  raftProperties,
  restart,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { repair } from 'lightcone/course'
import type * as edition from '../../editions/raft.ts'

// Servers with faster clocks time out first, so they become leader in the figure's order. Raft's
// safety must not depend on clocks.
const clocks = {
  n1: { drift: 999_999 },
  n2: { drift: -700_000 },
  n3: { drift: -700_000 },
  n4: { drift: -700_000 },
}

type Server = ReturnType<typeof edition.raft> extends NodeSpec<infer State> ? State : never

export default repair<typeof edition>({
  seeds: 60,
  world: ({ raft }) => {
    const isLeader = (server: Server) => server.role === 'leader'
    /** n1 leads again, and a majority has its entry of an older term. */
    const isReplicatedToMajority = ({
      n1,
      n2,
      n3,
      n4,
    }: Record<'n1' | 'n2' | 'n3' | 'n4', Server>) =>
      isLeader(n1) &&
      n1.log.length > 0 &&
      [n2, n3, n4].filter(({ log }) => log[0]?.term === n1.log[0]!.term).length > 1
    return scenario({
      title: 'Figure 8',
      nodes: {
        ...cluster(5, raft()),
        c1: logClient({ servers: ['n1', 'n2'], operations: 3 }),
        c2: logClient({ servers: ['n5', 'n3', 'n4'], operations: 3 }),
      },
      clocks,
      network: { latency: uniform(ms(1), ms(5)) },
      faults: [
        // (a) n1 leads, and its first entry reaches n2 alone; then it crashes.
        {
          when: ({ n1 }) => isLeader(n1),
          fault: partition([
            ['n1', 'n2'],
            ['n3', 'n4', 'n5'],
          ]),
        },
        { when: ({ n2 }) => n2.log.length > 0, fault: crash('n1') },
        // (b) n5 is elected by n3 and n4, appends a different entry at that index, and is cut off.
        { when: ({ n5 }) => isLeader(n5) && n5.log.length > 0, fault: heal() },
        { when: ({ n5 }) => isLeader(n5) && n5.log.length > 0, fault: isolate('n5') },
        // (c) n1 leads again, and spreads its entry.
        { when: ({ n5 }) => isLeader(n5) && n5.log.length > 0, fault: restart('n1') },
        { when: isReplicatedToMajority, fault: heal(), delay: ms(6) },
        // (d) n5 may be elected once more.
        { when: isReplicatedToMajority, fault: isolate('n1'), delay: ms(6) },
      ],
      healAt: seconds(5),
      until: seconds(6),
      holds: raftProperties(raft),
      reaches: [
        sometimes(
          'n5 leads again',
          raft,
          (all) => all[4]!.role === 'leader' && all[4]!.currentTerm > 2,
        ),
      ],
    })
  },
})
