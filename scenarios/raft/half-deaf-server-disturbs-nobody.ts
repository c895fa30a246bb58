import { at, cluster, ms, partitionOneWay, scenario, seconds, sometimes, uniform } from 'lightcone'
import { nobodyIsDeposed, raft, raftInvariants } from 'lightcone/raft'

export default scenario({
  title:
    'Pre-vote: a server that stops hearing the leader is refused while the others still hear it, even with an up-to-date log',
  nodes: {
    // n1 has the shortest timeout, so it is elected first.
    n1: raft({ checkQuorum: false, electionTimeout: [ms(100), ms(150)] }),
    ...cluster(2, raft({ checkQuorum: false, electionTimeout: [ms(300), ms(400)] }), 'other'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [at(seconds(1), partitionOneWay(['n1'], ['other1'], { lasts: seconds(2) }))],
  until: seconds(4),
  holds: [...raftInvariants, nobodyIsDeposed],
  reaches: [sometimes('a pre-vote is refused')],
})
