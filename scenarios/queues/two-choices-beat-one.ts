import {
  constant,
  defineNode,
  exponential,
  type Micros,
  ms,
  percentile,
  poisson,
  scenario,
  seconds,
} from 'lightcone'

type Message = { type: 'request' | 'served' | 'response'; since: Micros }

const server = defineNode<Record<never, never>, Message>('server', {
  initial: () => ({}),
  on: {
    request: (_state, { since }, ctx) =>
      ctx.work(exponential({ mean: ms(10) }), { type: 'served', since }),
    served: (_state, { since }, ctx) => ctx.reply({ type: 'response', since }),
  },
})

/**
 * Samples `choices` servers for each request, and sends it to the one with the fewest outstanding
 * requests.
 */
const balancer = defineNode<
  { open: Record<string, number> },
  Message,
  { servers: readonly string[]; choices: number; load: number },
  'arrival'
>('balancer', {
  initial: ({ servers }) => ({ open: Object.fromEntries(servers.map((id) => [id, 0])) }),
  boot: (_state, ctx) => ctx.after(0, 'arrival'),
  timeout: {
    arrival({ open }, ctx) {
      const { servers, choices, load } = ctx.options
      ctx.after(poisson(100 * load * servers.length), 'arrival')
      const candidates = Array.from({ length: choices }, () => ctx.random.pick(servers))
      const chosen = candidates.reduce((best, other) => (open[other]! < open[best]! ? other : best))
      open[chosen]!++
      ctx.send(chosen, { type: 'request', since: ctx.now })
    },
  },
  on: {
    response({ open }, { since }, ctx) {
      open[ctx.from]!--
      ctx.measure(`latency of ${ctx.self}`, ctx.now - since, 'µs')
    },
  },
})

const createIds = (prefix: string, count: number) =>
  Array.from({ length: count }, (_, index) => prefix + (index + 1))

export default scenario({ load: 0.9, servers: 10 }, ({ load, servers }) => ({
  title: 'Picking the less loaded of two random servers greatly reduces tail latency',
  nodes: {
    random: balancer({ servers: createIds('r', servers), choices: 1, load }),
    two: balancer({ servers: createIds('t', servers), choices: 2, load }),
    ...Object.fromEntries(
      [...createIds('r', servers), ...createIds('t', servers)].map((id) => [id, server()]),
    ),
  },
  network: { latency: constant(0) },
  until: seconds(3),
  measures: { warmUp: seconds(1) },
  holds: [percentile('two choices answer in time', 'latency of two', 99, { below: ms(150) })],
  violates: [percentile('one choice answers in time', 'latency of random', 99, { below: ms(150) })],
}))
