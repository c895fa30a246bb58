import { defineNode } from 'lightcone'

export interface Event {
  /** A sequence number over all events: 0, 1, 2, … */
  number: number
  account: string
  what: 'open' | 'pay in'
}

export type Message = { type: 'append'; event: Event } | { type: 'event'; event: Event }

/** The partition of an event: 0 or 1. */
function partitionOf(event: Event): number {
  // <choose>
  return event.account.length % 2
  // </choose>
}

/** Appends each of the events in its options to a partition. */
export const shop = defineNode<object, Message, { events: Event[] }>('shop', {
  initial: () => ({}),
  boot(_state, ctx) {
    for (const event of ctx.options.events)
      ctx.send(`partition${partitionOf(event)}`, { type: 'append', event })
  },
})

/** Keeps its events in order, and passes them on in that order. */
export const partition = defineNode<{ log: Event[] }, Message>('partition', {
  initial: () => ({ log: [] }),
  on: {
    append(state, { event }, ctx) {
      state.log.push(event)
      ctx.send('bank', { type: 'event', event })
    },
  },
})
