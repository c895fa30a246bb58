import { always, defineNode, ms, scenario, seconds, uniform } from 'lightcone'

/**
 * A sender ticks at random intervals. The receiver objects to `burst` very short gaps in a row, which
 * is rare, and which no removal of a fault or a pin brings forward.
 */
export function createTicks(settings = {}, burst = 3) {
  const sender = defineNode('sender', {
    initial: () => ({ count: 0 }),
    boot: (_state, ctx) => ctx.after([ms(1), ms(20)], 'tick'),
    timeout: {
      tick(state, ctx) {
        const number = ++state.count
        ctx.send('receiver', { type: number % 2 ? 'tick' : 'tock', at: ctx.now })
        ctx.after([ms(1), ms(20)], 'tick')
      },
    },
  })
  const receive = (state, { at }) => {
    state.burst = at > state.lastAt && at - state.lastAt < ms(3) ? state.burst + 1 : 0
    state.lastAt = at
  }
  const receiver = defineNode('receiver', {
    initial: () => ({ burst: 0, lastAt: 0 }),
    on: { tick: receive, tock: receive },
  })
  return scenario({
    title: 'Ticks come in no bursts',
    nodes: { sender: sender(), receiver: receiver() },
    network: { latency: uniform(ms(1), ms(2)) },
    until: seconds(60),
    holds: [always('no burst', receiver, ([state]) => state.burst < burst)],
    ...settings,
  })
}
