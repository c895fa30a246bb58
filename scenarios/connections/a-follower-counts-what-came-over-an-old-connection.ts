import {
  always,
  type Disconnected,
  defineNode,
  isolate,
  ms,
  percent,
  scenario,
  seconds,
} from 'lightcone'

type Message = Disconnected | { type: 'follow' } | { type: 'entry'; entry: number }

const leader = defineNode<{ sent: Record<string, number> }, Message, Record<never, never>, 'next'>(
  'leader',
  {
    initial: () => ({ sent: {} }),
    on: {
      follow: (_state, _message, ctx) => ctx.after(0, 'next', ctx.connection),
      disconnected: (_state, _message, ctx) => ctx.cancel('next', ctx.connection),
    },
    timeout: {
      next(state, ctx, connection) {
        const entry = (state.sent[connection] ?? 0) + 1
        state.sent[connection] = entry
        ctx.send(connection, { type: 'entry', entry })
        ctx.after(ms(50), 'next', connection)
      },
    },
  },
)

const follower = defineNode<{ log: number[] }, Message, { startsAnew: boolean }, 'follow'>(
  'follower',
  {
    initial: () => ({ log: [] }),
    boot: (_state, ctx) => ctx.after(0, 'follow'),
    on: {
      // Within one connection, no entry is lost, duplicated or reordered.
      entry(state, { entry }) {
        state.log.push(entry)
      },
      disconnected: (_state, _message, ctx) => ctx.after(ms(100), 'follow'),
    },
    timeout: {
      follow(state, ctx) {
        if (ctx.options.startsAnew) state.log = []
        ctx.send(ctx.connect('leader'), { type: 'follow' })
      },
    },
  },
)

const hasLogInOrder = (name: string) =>
  always(`${name} has the entries in order`, follower, (_states, nodes) =>
    nodes.every(
      ({ id, state }) => id !== name || state.log.every((entry, index) => entry === index + 1),
    ),
  )

export default scenario({
  title:
    'A reconnecting follower is sent all entries again, and has duplicates unless it clears its log',
  nodes: {
    leader: leader(),
    careful: follower({ startsAnew: true }),
    careless: follower({ startsAnew: false }),
  },
  network: { loss: percent(5) },
  faults: [{ at: seconds(1), fault: isolate('leader', { lasts: seconds(2) }) }],
  until: seconds(6),
  holds: [hasLogInOrder('careful')],
  violates: [hasLogInOrder('careless')],
})
