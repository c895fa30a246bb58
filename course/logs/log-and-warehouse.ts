import { defineNode } from 'lightcone'
import type { Message } from './where-was-i/solution.ts'

const orders = 4

/** Holds the orders for parcels 1 to 4. A read beyond them gets no reply. */
export const log = defineNode<Record<never, never>, Message>('log', {
  initial: () => ({}),
  on: {
    read(_state, { offset }, ctx) {
      if (offset < orders) ctx.reply({ type: 'order', parcel: offset + 1 })
    },
  },
})

export const warehouse = defineNode<{ sent: number[] }, Message>('warehouse', {
  initial: () => ({ sent: [] }),
  on: {
    send(state, { parcel }, ctx) {
      state.sent.push(parcel)
      ctx.reply({ type: 'sent' })
    },
  },
})
