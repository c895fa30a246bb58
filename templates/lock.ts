import {
  always,
  cluster,
  crashes,
  defineNode,
  defineProgram,
  ms,
  scenario,
  seconds,
  uniform,
} from 'lightcone'

type Message = { type: 'acquire' } | { type: 'granted' } | { type: 'release' }

const server = defineNode<{ holder: string | null }, Message>('server', {
  initial: () => ({ holder: null }),
  // The bug: a crash loses the lock's holder. To fix it, persist that field:
  // persistent: ['holder'],
  on: {
    acquire(state, _message, ctx) {
      state.holder ??= ctx.from
      if (state.holder === ctx.from) ctx.reply({ type: 'granted' })
    },
    release(state, _message, ctx) {
      if (state.holder === ctx.from) state.holder = null
    },
  },
})

const client = defineProgram<{ holds: boolean }, Message>('client', {
  initial: () => ({ holds: false }),
  *run(state, ctx) {
    for (;;) {
      yield* ctx.sleep(ms(10))
      state.holds = (yield* ctx.call('server', { type: 'acquire' }, ms(20))) !== null
      yield* ctx.sleep(ms(50))
      if (state.holds) ctx.send('server', { type: 'release' })
      state.holds = false
    }
  },
})

export default scenario({
  title: 'A lock server that crashes forgets who holds the lock',
  nodes: { server: server(), ...cluster(2, client(), 'c') },
  network: { latency: uniform(ms(1), ms(4)) },
  faults: [crashes({ nodes: ['server'], every: ms(60), downFor: [ms(1), ms(5)] })],
  until: seconds(1),
  holds: [
    always(
      'mutual exclusion',
      client,
      (clients) => clients.filter(({ holds }) => holds).length <= 1,
    ),
  ],
})
