import {
  defineNode,
  defineProgram,
  ms,
  type NodeSpec,
  type Property,
  percent,
  scenario,
  uniform,
} from 'lightcone'
import { findTheBug } from 'lightcone/course'
import { bank, type Message } from './solution.ts'

const shop = defineProgram<Record<never, never>, Message>('shop', {
  initial: () => ({}),
  *run(_state, ctx) {
    for (const id of ['tea', 'cake', 'honey'])
      while ((yield* ctx.call('bank', { type: 'pay', id }, ms(20))) === null);
  },
})

/** The bug: it books every request, including retries. */
const eagerBank = defineNode<{ booked: string[] }, Message>('bank', {
  initial: () => ({ booked: [] }),
  on: {
    pay(state, { id }, ctx) {
      state.booked.push(id)
      ctx.reply({ type: 'paid' })
    },
  },
})

const world = (spec: NodeSpec<{ booked: string[] }>) => (property: Property) =>
  scenario({
    title: 'A shop pays for three things',
    nodes: { shop: shop(), bank: spec },
    network: { latency: uniform(ms(1), ms(5)), loss: percent(10) },
    until: ms(200),
    holds: [property],
  })

export default findTheBug({
  correct: world(bank()),
  bugs: { 'the bank books a repeated payment again': world(eagerBank()) },
  seeds: 100,
})
