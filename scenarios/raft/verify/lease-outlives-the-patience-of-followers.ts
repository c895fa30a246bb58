import { always, clog, defineNode, ms, scenario, seconds, uniform } from 'lightcone'
import { raft } from 'lightcone/raft'

/** Registers with n2, and reads at n1 once n2 has responded as leader. */
const reader = defineNode<
  { heardFrom: string[] },
  | { type: 'register' }
  | { type: 'query'; command: unknown }
  | { type: 'registered' }
  | { type: 'result' }
  | { type: 'notLeader' }
>('reader', {
  initial: () => ({ heardFrom: [] }),
  client: true,
  boot: (_state, ctx) => ctx.send('n2', { type: 'register' }),
  on: {
    registered({ heardFrom }, _message, ctx) {
      heardFrom.push(ctx.from)
      ctx.send('n1', { type: 'query', command: { f: 'read', key: 'k' } })
    },
    result: ({ heardFrom }, _message, ctx) => {
      heardFrom.push(ctx.from)
    },
    notLeader() {},
  },
})

const options = { reads: 'lease', driftBound: 0, preVote: false } as const

const noStaleRead = always('no stale read', reader, ([state]) => {
  const [first, second] = state!.heardFrom
  return (
    second === undefined ||
    `${second} answers under its lease, after ${first} has committed as leader`
  )
})

// Not a Raft bug: leases assume that followers wait at least as long as the leader expects
// (dissertation §6.4.1).
export default scenario({
  title:
    "A leader whose election timeout is longer than its followers' serves reads under an expired lease",
  nodes: {
    n1: raft({ ...options, electionTimeout: [ms(300), ms(300)], heartbeat: ms(200) }),
    n2: raft({ ...options, electionTimeout: [ms(200), ms(400)], heartbeat: ms(100) }),
    n3: raft({ ...options, electionTimeout: [ms(200), seconds(5)], heartbeat: ms(100) }),
    reader: reader(),
  },
  network: {
    latency: uniform(ms(1), ms(2)),
    // The registration arrives when n2 may be the leader.
    links: { 'reader>n2': { latency: uniform(ms(560), ms(585)) } },
  },
  // As soon as n1 has a lease, it is cut off from the others in both directions.
  faults: [
    { when: ({ n1 }) => n1.commitIndex > 0, fault: clog(['n1'], ['n2', 'n3'], { lasts: ms(400) }) },
    { when: ({ n1 }) => n1.commitIndex > 0, fault: clog(['n2', 'n3'], ['n1'], { lasts: ms(400) }) },
  ],
  until: seconds(1),
  violates: [noStaleRead],
  verify: {
    network: 'ordered',
    clock: { tick: ms(100), until: ms(500) },
    timeouts: { n1: 2, n2: 1, n3: 0 },
    receives: { n2: ({ role }, { type }) => type !== 'register' || role.type === 'leader' },
    // n1 leads only once: if re-elected, it could legitimately serve the read.
    within: ({ n1 }) => n1.role.type !== 'leader' || n1.currentTerm === 1,
  },
})
