import { always, defineNode, ms, scenario, seconds, uniform } from 'lightcone'

// Three short gaps in a row are rare, so a run fails late, and only cuts make it short.
const sender = defineNode('sender', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after([ms(1), ms(20)], 'tick'),
  timeout: {
    tick(_state, ctx) {
      ctx.send('receiver', { type: 'tick', at: ctx.now })
      ctx.after([ms(1), ms(20)], 'tick')
    },
  },
})

const receiver = defineNode<{ burst: number; lastAt: number }, { type: 'tick'; at: number }>('receiver', {
  initial: () => ({ burst: 0, lastAt: 0 }),
  on: {
    tick(state, { at }) {
      state.burst = at > state.lastAt && at - state.lastAt < ms(3) ? state.burst + 1 : 0
      state.lastAt = at
    },
  },
})

export default scenario({
  title: 'Ticks come in no bursts',
  nodes: { sender: sender(), receiver: receiver() },
  network: { latency: uniform(ms(1), ms(2)) },
  until: seconds(60),
  holds: [always('no burst', receiver, ([state]) => state!.burst < 3)],
})
