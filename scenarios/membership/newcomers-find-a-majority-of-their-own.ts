import { addNode, always, at, defineNode, isolate, later, ms, scenario, seconds } from 'lightcone'

type Message = { type: 'ask' } | { type: 'vote' }
interface Voter {
  votedFor: string | null
  votes: string[]
  leads: boolean
}

/**
 * Votes for the first candidate to ask. A candidate wins with a majority of the nodes that existed
 * when it started.
 */
const voter = defineNode<Voter, Message, { stands: boolean }>('voter', {
  initial: () => ({ votedFor: null, votes: [], leads: false }),
  boot(_state, ctx) {
    if (ctx.options.stands) ctx.broadcast({ type: 'ask' }, ctx.nodes)
  },
  on: {
    ask(state, _message, ctx) {
      state.votedFor ??= ctx.from
      if (state.votedFor === ctx.from) ctx.reply({ type: 'vote' })
    },
    vote(state, _message, ctx) {
      state.votes.push(ctx.from)
      state.leads = state.votes.length > ctx.nodes.length / 2
    },
  },
})
const [candidate, elector] = [voter({ stands: true }), voter({ stands: false })]

export default scenario({
  title:
    'Two nodes join three at once: two of three have chosen a leader, and three of five choose another',
  nodes: { n1: candidate, n2: elector, n3: elector, n4: later(candidate), n5: later(elector) },
  faults: [
    at(0, isolate('n3', { lasts: ms(500) })),
    at(seconds(1), addNode('n5')),
    at(seconds(1), addNode('n4')),
  ],
  until: seconds(2),
  violates: [always('one leader', voter, (all) => all.filter(({ leads }) => leads).length <= 1)],
})
