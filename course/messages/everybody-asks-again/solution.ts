import { defineNode, defineProgram, ms } from 'lightcone'

export type Message = { type: 'order' } | { type: 'thank you' }

export const guest = defineProgram<{ isServed: boolean }, Message>('guest', {
  initial: () => ({ isServed: false }),
  *run(state, ctx) {
    let patience = ms(8)
    while (!state.isServed) {
      const answer = yield* ctx.call('waiter', { type: 'order' }, patience)
      state.isServed = answer !== null
      // <wait>
      patience *= 2
      // </wait>
    }
  },
})

/** Handles orders one at a time in arrival order, 2 ms each. */
export const waiter = defineNode<{ orders: number }, Message>('waiter', {
  initial: () => ({ orders: 0 }),
  on: {
    order(state, _message, ctx) {
      state.orders++
      ctx.reply({ type: 'thank you' })
    },
  },
})
