import { at, cluster, isolate, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import { nobodyIsDeposed, raft, raftInvariants } from 'lightcone/raft'

export default scenario({
  title:
    'Pre-vote: a server whose timeout is shorter than the heartbeat interval keeps polling, and gets no votes',
  nodes: {
    ...cluster(
      2,
      raft({ checkQuorum: false, electionTimeout: [ms(300), ms(400)], heartbeat: ms(100) }),
    ),
    impatient: raft({ checkQuorum: false, electionTimeout: [ms(40), ms(60)] }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  // Otherwise it would win the first election.
  faults: [at(0, isolate('impatient', { lasts: seconds(1) }))],
  until: seconds(3),
  holds: [...raftInvariants, nobodyIsDeposed],
  reaches: [sometimes('a pre-vote is refused')],
})
