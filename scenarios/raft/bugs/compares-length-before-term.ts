import { cluster, crash, logClient, ms, partitions, scenario, seconds, uniform } from 'lightcone'
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  type RaftServer,
  raft,
} from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3'] as const
const client = logClient({ servers, operations: 20, thinkTime: [ms(0), ms(20)] })

/**
 * Whether `leader` has committed an entry of its term while a leader of an older term still has a
 * longer log.
 */
const hasLongerStaleLeader = (leader: RaftServer, others: readonly RaftServer[]) =>
  leader.role.type === 'leader' &&
  leader.commitIndex >= leader.role.noOpIndex &&
  others.some(
    ({ role, currentTerm, log }) =>
      role.type === 'leader' && currentTerm < leader.currentTerm && log.length > leader.log.length,
  )

export default scenario({
  title:
    'Comparing length before term lets a server with many uncommitted entries beat one with the committed ones',
  nodes: {
    ...cluster(3, raft({ bug: 'compares-length-before-term', checkQuorum: false })),
    ...cluster(5, client, 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [
    // Only servers are partitioned from each other, so clients fill the log of a deposed leader.
    partitions({ every: ms(500), lastFor: [ms(300), ms(600)], shapes: ['minority'] }),
    {
      when: ({ n1, n2, n3 }) => hasLongerStaleLeader(n1, [n2, n3]),
      fault: crash('n1', { lasts: seconds(2) }),
    },
    {
      when: ({ n1, n2, n3 }) => hasLongerStaleLeader(n2, [n1, n3]),
      fault: crash('n2', { lasts: seconds(2) }),
    },
    {
      when: ({ n1, n2, n3 }) => hasLongerStaleLeader(n3, [n1, n2]),
      fault: crash('n3', { lasts: seconds(2) }),
    },
  ],
  healAt: seconds(5),
  until: seconds(6),
  holds: [electionSafety, leaderAppendOnly, logMatching],
  violates: [leaderCompleteness],
})
