import { defineNode, ms } from 'lightcone'

// Read this code. Your answer goes at the end.

export type Message =
  { type: 'beat' } | { type: 'who leads?' } | { type: 'I do' } | { type: 'not me' }

/**
 * Becomes leader after 30 ms without a heartbeat from any member whose name sorts before its own.
 */
export const member = defineNode<{ leads: boolean }, Message>('member', {
  initial: () => ({ leads: false }),
  boot(_state, ctx) {
    ctx.after(0, 'beat')
    ctx.after(ms(30), 'silence')
  },
  on: {
    beat(state, _message, ctx) {
      if (ctx.from > ctx.self) return
      state.leads = false
      ctx.after(ms(30), 'silence')
    },
    'who leads?': (state, _message, ctx) => ctx.reply({ type: state.leads ? 'I do' : 'not me' }),
  },
  timeout: {
    /** Broadcasts a heartbeat every 10 ms. */
    beat(_state, ctx) {
      ctx.broadcast({ type: 'beat' })
      ctx.after(ms(10), 'beat')
    },
    silence(state) {
      state.leads = true
    },
  },
})

/** Who says 'I do' after 120 ms? */
// <answer>
export const leaders = ['ada', 'bob']
// </answer>
