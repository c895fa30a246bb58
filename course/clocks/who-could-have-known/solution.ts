import { defineProgram, ms } from 'lightcone'

// Read this code. Your answers go at the end.

type Message = { type: 'letter'; name: string }

export const ann = defineProgram<object, Message>('ann', {
  initial: () => ({}),
  *run(_state, ctx) {
    ctx.send('ben', { type: 'letter', name: 'A' })
    // Then she receives whatever arrives.
    for (;;) yield* ctx.receive()
  },
})

export const ben = defineProgram<object, Message>('ben', {
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.sleep(ms(5))
    ctx.send('cat', { type: 'letter', name: 'B' })
    yield* ctx.sleep(ms(15))
    ctx.send('cat', { type: 'letter', name: 'C' })
  },
})

export const cat = defineProgram<object, Message>('cat', {
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.sleep(ms(20))
    ctx.send('ann', { type: 'letter', name: 'D' })
  },
})

/** Which letters could have influenced letter C? */
// <before-c>
export const beforeC = ['A', 'B']
// </before-c>

/** And which could have influenced letter D? */
// <before-d>
export const beforeD = ['B']
// </before-d>
