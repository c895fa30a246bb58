import { at, cluster, degradations, delayMessages, ms, scenario, seconds } from 'lightcone'
import { electionSafety, noVoteDuringLease, raft } from 'lightcone/raft'

export default scenario({
  title:
    'R18, small: a late response raises the term of a follower, which then votes during a lease',
  nodes: cluster(
    3,
    raft({
      bug: 'votes-during-a-lease',
      reads: 'lease',
      preVote: false,
      electionTimeout: [ms(200), ms(500)],
      heartbeat: ms(100),
    }),
  ),
  // For seeded runs: slow links and duplicated vote requests.
  faults: [
    degradations({
      nodes: ['n1', 'n2', 'n3'],
      changes: ['delay', 'reordering'],
      latency: [ms(200), seconds(1)],
      every: ms(200),
      lastFor: [ms(200), seconds(1)],
    }),
    at(0, delayMessages({ type: 'requestVote', duplicate: true, by: ms(80) })),
  ],
  until: seconds(40),
  holds: [electionSafety],
  violates: [noVoteDuringLease],
  verify: {
    network: 'unordered',
    clock: { tick: ms(100), until: ms(400) },
    timeouts: { n1: 2, n2: 1, n3: 1 },
  },
})
