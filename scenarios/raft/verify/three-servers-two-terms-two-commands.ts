import { clog, cluster, defineNode, ms, scenario, seconds, sometimes, uniform } from 'lightcone'
import { raft, raftSafety } from 'lightcone/raft'

/** Keeps registering sessions, so that there is something to replicate. */
const registeringClient = defineNode<
  { asked: number },
  { type: 'register' },
  { server: string },
  'ask'
>('asker', {
  initial: () => ({ asked: 0 }),
  client: true,
  boot: (_state, ctx) => ctx.after([ms(100), ms(300)], 'ask'),
  timeout: {
    ask(state, ctx) {
      state.asked++
      ctx.send(ctx.options.server, { type: 'register' })
      ctx.after([ms(1), ms(100)], 'ask')
    },
  },
})

export default scenario({
  title:
    'Raft, small: with two elections and two commands, no message delay violates safety (Figure 3)',
  nodes: {
    ...cluster(3, raft({ preVote: false, checkQuorum: false })),
    client: registeringClient({ server: 'n1' }),
  },
  network: { latency: uniform(ms(1), ms(60)) },
  // Delay the first leader's messages past the election timeout.
  faults: [
    {
      when: ({ n1 }) => n1.role.type === 'leader',
      fault: clog(['n1'], ['n2', 'n3'], { lasts: ms(400) }),
    },
    {
      when: ({ n2 }) => n2.role.type === 'leader',
      fault: clog(['n2'], ['n1', 'n3'], { lasts: ms(400) }),
    },
    {
      when: ({ n3 }) => n3.role.type === 'leader',
      fault: clog(['n3'], ['n1', 'n2'], { lasts: ms(400) }),
    },
  ],
  until: seconds(3),
  holds: raftSafety,
  reaches: [
    sometimes('two servers have led', raft, (servers) =>
      servers.some(({ currentTerm }) => currentTerm > 1),
    ),
    sometimes('all have applied two entries', raft, (servers) =>
      servers.every(({ lastApplied }) => lastApplied > 1),
    ),
  ],
  verify: { network: 'ordered', timeouts: { n1: 1, n2: 1, client: 2 } },
})
