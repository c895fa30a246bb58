import { defineNode, defineProgram, ms } from 'lightcone'

// Read this code. Your answer goes at the end.

type Message =
  | { type: 'paint'; colour: string; time: number }
  | { type: 'look' }
  | { type: 'it is'; colour: string }

/** Keeps the colour with the latest time. */
export const wall = defineNode<{ colour: string; time: number }, Message>('wall', {
  initial: () => ({ colour: 'white', time: 0 }),
  on: {
    paint(state, { colour, time }) {
      if (time <= state.time) return
      state.colour = colour
      state.time = time
    },
    look: (state, _message, ctx) => ctx.reply({ type: 'it is', colour: state.colour }),
  },
})

/** Paints the wall 10 ms after the start. Her clock is 50 ms ahead. */
export const anna = defineProgram<object, Message>('anna', {
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.sleep(ms(10))
    ctx.send('wall', { type: 'paint', colour: 'red', time: ctx.now })
  },
})

/** Paints the wall 30 ms after the start. His clock is right. */
export const ben = defineProgram<object, Message>('ben', {
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.sleep(ms(30))
    ctx.send('wall', { type: 'paint', colour: 'blue', time: ctx.now })
  },
})

/** Looks at the wall 50 ms after the start. */
export const carla = defineProgram<object, Message>('carla', {
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.sleep(ms(50))
    yield* ctx.call('wall', { type: 'look' }, ms(20))
  },
})

/** Which colour does carla see? */
// <answer>
export const carlaSees = 'red'
// </answer>
