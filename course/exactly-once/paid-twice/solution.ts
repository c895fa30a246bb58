import { defineNode, defineProgram, ms } from 'lightcone'

// Read this code. Your answer goes at the end.

type Message = { type: 'pay'; amount: number } | { type: 'paid' }

/** Pays 10 euros, retrying until the payment is acknowledged. */
export const shop = defineProgram<{ isPaid: boolean }, Message>('shop', {
  initial: () => ({ isPaid: false }),
  *run(state, ctx) {
    while (!state.isPaid) {
      const answer = yield* ctx.call('bank', { type: 'pay', amount: 10 }, ms(20))
      state.isPaid = answer !== null
    }
  },
})

export const bank = defineNode<{ booked: number }, Message>('bank', {
  initial: () => ({ booked: 0 }),
  on: {
    pay(state, { amount }, ctx) {
      state.booked += amount
      ctx.reply({ type: 'paid' })
    },
  },
})

/** How many euros has the bank booked in the end? */
// <answer>
export const bookedInTheEnd = 30
// </answer>
