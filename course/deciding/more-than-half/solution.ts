import { defineNode, ms } from 'lightcone'

export type Message = { type: 'vote for me' } | { type: 'you have my vote' }

interface Member {
  /** Each member has one vote, which it may give to itself or to another. */
  votedFor: string | null
  votes: number
  leads: boolean
}

export const member = defineNode<Member, Message>('member', {
  initial: () => ({ votedFor: null, votes: 0, leads: false }),
  boot: (_state, ctx) => ctx.after([ms(1), ms(20)], 'impatience'),
  on: {
    'vote for me'(state, _message, ctx) {
      if (state.votedFor !== null) return
      state.votedFor = ctx.from
      ctx.reply({ type: 'you have my vote' })
    },
    'you have my vote'(state, _message, ctx) {
      state.votes++
      // <enough>
      state.leads = state.votes > ctx.nodes.length / 2
      // </enough>
    },
  },
  timeout: {
    /** A member that has not voted yet becomes a candidate and votes for itself. */
    impatience(state, ctx) {
      if (state.votedFor !== null) return
      state.votedFor = ctx.self
      state.votes = 1
      ctx.broadcast({ type: 'vote for me' })
    },
  },
})
