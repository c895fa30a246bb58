import { always, everyOperationReturns, logClient, ms, scenario, seconds, uniform } from 'lightcone'
import { everyChangeIsAnswered, raft, raftAdministrator, raftInvariants } from 'lightcone/raft'

const servers = ['n1', 'n2', 'n3', 'n4'] as const

/** Without pre-vote and check-quorum, only the membership check keeps a server from campaigning. */
const server = (timeoutMs: number) =>
  raft({
    members: ['n1', 'n2', 'n3'],
    preVote: false,
    checkQuorum: false,
    electionTimeout: [ms(timeoutMs), ms(timeoutMs + 10)],
  })

/**
 * Votes may split any number of times, so terms are unbounded. But no election follows once all
 * servers follow a leader.
 */
const elections = always('few elections are held', raft, (states) => {
  const term = Math.max(...states.map(({ currentTerm }) => currentTerm))
  const followed = states.find(
    ({ role }) =>
      role.type === 'leader' &&
      role.progress.every(({ matchIndex }) => matchIndex >= role.noOpIndex),
  )
  return (
    (followed?.currentTerm ?? term) === term ||
    `a server campaigns in term ${term} despite an established leader`
  )
})

/** n1 campaigns only for its first term, and n4 only after it has received entries. */
const candidates = always('only members stand', raft, ([n1, _n2, _n3, n4]) => {
  if (n1!.votedFor === 'n1' && n1!.currentTerm > 1) return 'n1 stands after its removal'
  return n4!.votedFor !== 'n4' || n4!.log.length > 0 || 'n4 stands before it has joined'
})

export default scenario({
  title:
    'A server that has not yet joined, and a leader that has removed itself, never start an election',
  nodes: {
    // The shortest timeouts make n1 the first leader and n2 the second.
    n1: server(100),
    n2: server(200),
    n3: server(400),
    n4: server(400),
    client: logClient({ servers, operations: 20 }),
    administrator: raftAdministrator({
      servers,
      steps: [
        { at: seconds(1), request: { type: 'changeMembership', members: ['n2', 'n3', 'n4'] } },
      ],
    }),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(5),
  holds: [
    ...raftInvariants,
    elections,
    candidates,
    everyOperationReturns(),
    everyChangeIsAnswered(),
  ],
})
