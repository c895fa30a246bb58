import {
  constant,
  defineNode,
  exponential,
  type Micros,
  mean,
  ms,
  poisson,
  scenario,
  seconds,
} from 'lightcone'

type Message = { type: 'customer' | 'served'; since: Micros }

/** Each clerk takes 10 ms per customer on average. */
const office = defineNode<Record<never, never>, Message, { clerks: number }>('office', {
  initial: () => ({}),
  pool: ({ clerks }) => ({ slots: clerks }),
  on: {
    customer: (_state, { since }, ctx) =>
      ctx.work(exponential({ mean: ms(10) }), { type: 'served', since }),
    served(_state, { since }, ctx) {
      ctx.measure(
        ctx.options.clerks === 1 ? 'stay with four queues' : 'stay with one queue',
        ctx.now - since,
        'µs',
      )
    },
  },
})

type Options = { offices: readonly string[]; rate: number }
const town = defineNode<Record<never, never>, Message, Options, 'arrival'>('town', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(poisson(ctx.options.rate), 'arrival'),
  timeout: {
    arrival(_state, ctx) {
      ctx.after(poisson(ctx.options.rate), 'arrival')
      ctx.send(ctx.random.pick(ctx.options.offices), { type: 'customer', since: ctx.now })
    },
  },
})

export default scenario({ rate: 320 }, ({ rate }) => ({
  title: 'Four clerks with a shared queue have lower latency than four with a queue each',
  nodes: {
    ...{
      east: town({ offices: ['e1', 'e2', 'e3', 'e4'], rate }),
      west: town({ offices: ['w'], rate }),
    },
    ...{
      e1: office({ clerks: 1 }),
      e2: office({ clerks: 1 }),
      e3: office({ clerks: 1 }),
      e4: office({ clerks: 1 }),
    },
    w: office({ clerks: 4 }),
  },
  network: { latency: constant(0) },
  until: seconds(8),
  measures: { warmUp: seconds(2) },
  holds: [mean('one queue is quick', 'stay with one queue', { below: ms(25) })],
  violates: [mean('four queues are as quick', 'stay with four queues', { below: ms(25) })],
}))
