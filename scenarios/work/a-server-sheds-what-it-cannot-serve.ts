import { defineNode, type Micros, ms, percentile, poisson, scenario, seconds } from 'lightcone'

type Message = { type: 'request' | 'served' | 'response' | 'busy'; since: Micros }

/** Takes 10 ms per request, so its capacity is 100 per second. */
const server = defineNode<Record<never, never>, Message, { queue: number }>('server', {
  initial: () => ({}),
  pool: ({ queue }) => ({ slots: 1, queue }),
  on: {
    request(_state, { since }, ctx) {
      if (!ctx.work(ms(10), { type: 'served', since })) ctx.reply({ type: 'busy', since })
    },
    served: (_state, { since }, ctx) => ctx.reply({ type: 'response', since }),
  },
})

const clients = defineNode<Record<never, never>, Message, { server: string }, 'arrival'>(
  'clients',
  {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(poisson(150), 'arrival'),
    timeout: {
      arrival(_state, ctx) {
        ctx.after(poisson(150), 'arrival')
        ctx.send(ctx.options.server, { type: 'request', since: ctx.now })
      },
    },
    on: {
      response: (_state, { since }, ctx) => ctx.measure(ctx.options.server, ctx.now - since, 'µs'),
      busy() {},
    },
  },
)

export default scenario({
  title: 'An overloaded server keeps latency low only if it sheds load',
  nodes: {
    ...{ c1: clients({ server: 'patient' }), patient: server({ queue: Number.POSITIVE_INFINITY }) },
    ...{ c2: clients({ server: 'shedding' }), shedding: server({ queue: 5 }) },
  },
  until: seconds(3),
  holds: [percentile('who sheds answers in time', 'shedding', 99, { below: ms(100) })],
  violates: [percentile('who takes all does, too', 'patient', 99, { below: ms(100) })],
})
