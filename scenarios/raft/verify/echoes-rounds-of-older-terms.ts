import { at, crash, delayMessages, isolate, ms, scenario, seconds } from 'lightcone'
import { confirmedRoundsWereSent, raft, raftSafety } from 'lightcone/raft'

const options = { bug: 'echoes-rounds-of-older-terms', preVote: false, checkQuorum: false } as const

export default scenario({
  title: 'R17, small: a re-elected leader counts a round of its earlier term',
  nodes: {
    n1: raft({ ...options, electionTimeout: [ms(50), ms(60)] }),
    n2: raft({ ...options, electionTimeout: [ms(150), ms(160)] }),
    n3: raft({ ...options, electionTimeout: [seconds(2), seconds(3)] }),
  },
  // For seeded runs: n1 leads, then n2, then n1 again, and its first term's heartbeats reach n3
  // once more.
  faults: [
    at(
      ms(200),
      delayMessages({ from: ['n1'], to: ['n3'], duplicate: true, by: ms(420), lasts: ms(100) }),
    ),
    at(ms(300), isolate('n1', { lasts: ms(200) })),
    at(ms(550), crash('n2')),
  ],
  until: seconds(1),
  holds: [...raftSafety],
  violates: [confirmedRoundsWereSent],
  verify: {
    crashes: 0,
    network: 'unordered',
    timeouts: { n1: 3, n2: 1, n3: 0 },
    // n2 only campaigns, to depose n1.
    receives: { n2: (_server, { type }) => type === 'requestVote' },
  },
})
