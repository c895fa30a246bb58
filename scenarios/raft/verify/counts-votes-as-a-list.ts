import { at, cluster, ms, partition, percent, scenario, seconds, uniform } from 'lightcone'
import { electionSafety, leaderAppendOnly, raft } from 'lightcone/raft'

export default scenario({
  title: 'R13, small: two of four servers are elected, each by a vote that counted twice',
  nodes: cluster(
    4,
    raft({
      bug: 'counts-votes-as-a-list',
      preVote: false,
      checkQuorum: false,
      electionTimeout: [ms(50), ms(100)],
    }),
  ),
  network: { latency: uniform(ms(2), ms(15)), duplication: percent(30) },
  // Neither half is a majority.
  faults: [
    at(
      0,
      partition([
        ['n1', 'n2'],
        ['n3', 'n4'],
      ]),
    ),
  ],
  until: seconds(2),
  holds: [leaderAppendOnly],
  violates: [electionSafety],
  verify: {
    network: 'ordered',
    timeouts: { n1: 1, n3: 1 },
    duplicates: 2,
    // Explore only elections, not replication.
    within: (servers) =>
      Object.values(servers).every(({ role, log }) => role.type === 'leader' || log.length === 0),
  },
})
