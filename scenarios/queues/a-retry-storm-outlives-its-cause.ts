import {
  at,
  defineNode,
  type Micros,
  ms,
  pause,
  percentile,
  poisson,
  scenario,
  seconds,
} from 'lightcone'

type Message = { type: 'request' | 'served' | 'response'; id: string }

/** Serves twenty requests per second, including ones that were already retried or answered. */
const server = defineNode<Record<never, never>, Message>('server', {
  initial: () => ({}),
  on: {
    request: (_state, { id }, ctx) => ctx.work(ms(50), { type: 'served', id }),
    served: (_state, { id }, ctx) => ctx.reply({ type: 'response', id }),
  },
})

/** Issues 15 requests per second, and retries each one that times out. */
const client = defineNode<
  { since: Record<string, Micros>; requests: number },
  Message,
  { server: string; retryAfter: Micros },
  'arrival' | 'send'
>('client', {
  initial: () => ({ since: {}, requests: 0 }),
  boot: (_state, ctx) => ctx.after(poisson(15), 'arrival'),
  timeout: {
    arrival(state, ctx) {
      ctx.after(poisson(15), 'arrival')
      const id = `r${++state.requests}`
      state.since[id] = ctx.now
      ctx.after(0, 'send', id)
    },
    send(_state, ctx, id) {
      ctx.send(ctx.options.server, { type: 'request', id })
      ctx.after(ctx.options.retryAfter, 'send', id)
    },
  },
  on: {
    response({ since }, { id }, ctx) {
      if (since[id] === undefined) return
      ctx.measure(`latency of ${ctx.self}`, ctx.now - since[id], 'µs')
      delete since[id]
      ctx.cancel('send', id)
    },
  },
})

export default scenario({
  title: 'Aggressive retries turn a two-second pause into permanently high latency',
  nodes: {
    hasty: client({ server: 's1', retryAfter: ms(500) }),
    patient: client({ server: 's2', retryAfter: seconds(10) }),
    ...{ s1: server(), s2: server() },
  },
  faults: [
    at(seconds(2), pause('s1', { lasts: seconds(2) })),
    at(seconds(2), pause('s2', { lasts: seconds(2) })),
  ],
  until: seconds(22),
  measures: { warmUp: seconds(15) },
  holds: [
    percentile('patient clients are served as before', 'latency of patient', 99, {
      below: seconds(1),
    }),
  ],
  violates: [
    percentile('hasty clients are served as before', 'latency of hasty', 99, { below: seconds(1) }),
  ],
})
