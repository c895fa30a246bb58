import { cluster, constant, ms, scenario, seconds, sometimes } from 'lightcone'
import { leaderIsElected, raft, raftInvariants } from 'lightcone/raft'

export default scenario({
  title: 'Similar election timeouts split the vote, until randomization breaks the tie',
  nodes: cluster(4, raft({ preVote: false, electionTimeout: [ms(150), ms(160)] })),
  // The latency equals the spread of the timeouts, so candidates nearly always collide.
  network: { latency: constant(ms(10)) },
  until: seconds(10),
  holds: [...raftInvariants, leaderIsElected()],
  reaches: [sometimes('an election ends without a winner'), sometimes('an election is won')],
})
