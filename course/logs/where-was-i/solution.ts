import { defineProgram, ms } from 'lightcone'

export type Message =
  | { type: 'read'; offset: number }
  | { type: 'order'; parcel: number }
  | { type: 'send'; parcel: number }
  | { type: 'sent' }

/**
 * Reads orders from a log and has a parcel sent for each. Its offset in the log survives a crash.
 */
export const worker = defineProgram<{ offset: number }, Message>('worker', {
  initial: () => ({ offset: 0 }),
  persistent: ['offset'],
  *run(state, ctx) {
    for (;;) {
      const order = yield* ctx.call('log', { type: 'read', offset: state.offset }, ms(20))
      if (order?.type !== 'order') continue
      // <work>
      yield* ctx.sleep(ms(2)) // It packs the parcel.
      yield* ctx.call('warehouse', { type: 'send', parcel: order.parcel }, ms(20))
      state.offset++
      // </work>
    }
  },
})
