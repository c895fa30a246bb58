import {
  constant,
  defineNode,
  exponential,
  type Micros,
  mean,
  ms,
  percent,
  poisson,
  scenario,
  seconds,
} from 'lightcone'

type Message = { type: 'request' | 'served'; since: Micros }

/** Its capacity is 100 requests per second. */
const server = defineNode<Record<never, never>, Message>('server', {
  initial: () => ({}),
  on: {
    request: (_state, { since }, ctx) =>
      ctx.work(exponential({ mean: ms(10) }), { type: 'served', since }),
    served: (_state, { since }, ctx) => ctx.measure('latency', ctx.now - since, 'µs'),
  },
})

const clients = defineNode<Record<never, never>, Message, { rate: number }, 'arrival'>('clients', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(poisson(ctx.options.rate), 'arrival'),
  timeout: {
    arrival(_state, ctx) {
      ctx.after(poisson(ctx.options.rate), 'arrival')
      ctx.send('server', { type: 'request', since: ctx.now })
    },
  },
})

export default scenario({ load: 0.5 }, ({ load }) => ({
  title: 'At 50% load, latency is twice the service time; at 90%, ten times',
  nodes: { clients: clients({ rate: 100 * load }), server: server() },
  network: { latency: constant(0) },
  until: seconds(60),
  measures: { warmUp: seconds(5) },
  holds: [
    mean('latency is as in M/M/1', 'latency', { near: ms(10) / (1 - load), within: percent(10) }),
  ],
  violates: [mean('it is as without a queue', 'latency', { near: ms(10), within: percent(10) })],
}))
