import { defineNode } from 'lightcone'

// Read this code. Your answer goes at the end.

type Message = { type: 'hello' } | { type: 'welcome' }

/** Says hello to bob as soon as she starts. */
export const alice = defineNode<{ isWelcome: boolean }, Message>('alice', {
  initial: () => ({ isWelcome: false }),
  boot(_state, ctx) {
    ctx.send('bob', { type: 'hello' })
  },
  on: {
    welcome(state) {
      state.isWelcome = true
    },
  },
})

/** Answers every hello. */
export const bob = defineNode<{ guests: number }, Message>('bob', {
  initial: () => ({ guests: 0 }),
  on: {
    hello(state, _message, ctx) {
      state.guests++
      ctx.reply({ type: 'welcome' })
    },
  },
})

/** How many milliseconds after the start does alice know that she is welcome? */
// <answer>
export const aliceKnowsAfter = 6
// </answer>
