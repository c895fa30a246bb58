import { defineProgram, ms } from 'lightcone'

export type Message = { type: 'beat' }

/** Sends the watcher a heartbeat every 10 ms. */
export const heart = defineProgram<{ beats: number }, Message>('heart', {
  initial: () => ({ beats: 0 }),
  *run(state, ctx) {
    for (;;) {
      ctx.send('watcher', { type: 'beat' })
      state.beats++
      yield* ctx.sleep(ms(10))
    }
  },
})

export const watcher = defineProgram<{ suspects: boolean }, Message>('watcher', {
  initial: () => ({ suspects: false }),
  *run(state, ctx) {
    for (;;) {
      // <watch>
      const beat = yield* ctx.receive(ms(30))
      state.suspects = beat === null
      // </watch>
    }
  },
})
