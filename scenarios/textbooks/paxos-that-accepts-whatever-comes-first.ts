import { cluster, defineNode, eventually, ms, scenario, seconds } from 'lightcone'

type Message = { readonly type: 'propose' | 'accepted'; readonly value: string }

interface Server {
  accepted: string | null
  /** The servers that have accepted this server's proposal. */
  votes: string[]
  chosen: string | null
}

/**
 * Each server proposes a value and accepts the first one that it receives; a value accepted by a
 * majority is chosen. This is safe, because no server accepts twice. But if three servers accept
 * three different values, none is ever chosen. Paxos lets acceptors accept again, and needs ballots
 * and phase 1 so that this never undoes a choice.
 */
const server = defineNode<Server, Message>('server', {
  initial: () => ({ accepted: null, votes: [], chosen: null }),
  boot(_state, ctx) {
    const proposal = { type: 'propose', value: `the value of ${ctx.self}` } as const
    ctx.broadcast(proposal, ctx.nodes)
  },
  on: {
    propose(state, { value }, ctx) {
      state.accepted ??= value
      if (state.accepted === value) ctx.reply({ type: 'accepted', value })
    },
    accepted(state, { value }, ctx) {
      if (!state.votes.includes(ctx.from)) state.votes.push(ctx.from)
      if (2 * state.votes.length > ctx.nodes.length) state.chosen = value
    },
  },
})

export default scenario({
  title: 'Three servers accept whatever comes first, and no value ever has a majority',
  nodes: cluster(3, server()),
  healAt: ms(500),
  until: seconds(1),
  violates: [
    eventually('a value is chosen', server, (servers) =>
      servers.some(({ chosen }) => chosen !== null),
    ),
  ],
})
