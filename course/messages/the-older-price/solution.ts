import { defineNode, defineProgram, ms } from 'lightcone'

export type Message = { type: 'price'; price: number; change: number }

/** An example of a shop. It numbers its price changes: 1, 2, 3. */
export const shop = defineProgram<object, Message>('shop', {
  initial: () => ({}),
  *run(_state, ctx) {
    for (const [index, price] of [20, 30, 10].entries()) {
      ctx.send('display', { type: 'price', price, change: index + 1 })
      yield* ctx.sleep(ms(2))
    }
  },
})

export const display = defineNode<{ price: number; change: number }, Message>('display', {
  initial: () => ({ price: 0, change: 0 }),
  on: {
    price(state, { price, change }) {
      // <newer>
      if (change < state.change) return
      // </newer>
      state.change = change
      state.price = price
    },
  },
})
