import {
  cluster,
  defineNode,
  defineProgram,
  ms,
  orderedSequential,
  scenario,
  seconds,
  uniform,
} from 'lightcone'

type Message =
  | { type: 'write'; value: string }
  | { type: 'commit' | 'answer'; zxid: number; value: string | null }
  | { type: 'read'; seen: number }

/** s1 orders the writes and broadcasts them. Every server serves reads locally. */
const server = defineNode<{ zxid: number; value: string | null }, Message>('server', {
  initial: () => ({ zxid: 0, value: null }),
  on: {
    write(state, { value }, ctx) {
      Object.assign(state, { zxid: state.zxid + 1, value })
      ctx.broadcast({ type: 'commit', ...state })
      ctx.reply({ type: 'answer', ...state })
    },
    commit(state, { zxid, value }) {
      if (zxid > state.zxid) Object.assign(state, { zxid, value })
    },
    // The bug: it serves clients that have seen a later zxid. `if (state.zxid >= seen)`, which
    // ZooKeeper checks on connect, fixes it.
    read: (state, _message, ctx) => ctx.reply({ type: 'answer', ...state }),
  },
})

const client = defineProgram<Record<never, never>, Message>('client', {
  client: true,
  initial: () => ({}),
  *run(_state, ctx) {
    for (let number = 1; number <= 10; number++) {
      const value = `${ctx.self}-${number}`
      const write = ctx.invoke({ f: 'write', key: '/config', value })
      const written = yield* ctx.call('s1', { type: 'write', value }, ms(50))
      if (written?.type !== 'answer') continue
      ctx.complete(write, { zxid: written.zxid })
      const read = ctx.invoke({ f: 'read', key: '/config' })
      const found = yield* ctx.call(
        `s${ctx.random.int(1, 3)}`,
        { type: 'read', seen: written.zxid },
        ms(50),
      )
      if (found?.type === 'answer') ctx.complete(read, { zxid: found.zxid, value: found.value })
    }
  },
})

export default scenario({
  title: 'A client that switches to another server does not see its own write',
  nodes: { ...cluster(3, server(), 's'), ...cluster(2, client(), 'c') },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(1),
  violates: [orderedSequential()],
})
