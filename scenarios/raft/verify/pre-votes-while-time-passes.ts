import { cluster, crashes, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import { raft, raftSafety } from 'lightcone/raft'

export default scenario({
  title: 'Raft, small: no timing of pre-votes and heartbeats violates safety',
  // The default options: pre-vote and check-quorum both depend on the time since the last leader
  // contact.
  nodes: cluster(3, raft({ electionTimeout: [ms(200), ms(900)], heartbeat: ms(100) })),
  network: { latency: uniform(ms(1), ms(60)) },
  faults: [crashes({ every: ms(500), downFor: [ms(100), ms(400)] })],
  healAt: seconds(4),
  until: seconds(5),
  holds: raftSafety,
  reaches: [sometimes('an election is won'), sometimes('a pre-vote is refused')],
  verify: {
    crashes: 0,
    network: 'ordered',
    clock: { tick: ms(100), until: ms(300) },
    timeouts: { n1: 2, n2: 1, n3: 0 },
  },
})
